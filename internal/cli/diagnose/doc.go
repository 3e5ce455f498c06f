// Package diagnose has the commands doctor and bundle. They examine a cluster through one of its nodes, or the machine and
// the data dir of a node that does not answer.
package diagnose
