// Package childreport turns what the runner knows about a child into what a node reports about it. /v1/says,
// /v1/usage and the list of problems are all filled from here.
package childreport
