// Package status describes mirrored volumes for the API, the dashboard and the list of problems, and says which copies can
// be promoted. It also predicts what their nodes will propose, for dry runs and simulations. It is pure.
package status
