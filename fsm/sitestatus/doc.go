// Package sitestatus describes each URL of the cluster with its certificate and its traffic, for the API, the dashboard and
// the list of problems. It is pure.
package sitestatus
