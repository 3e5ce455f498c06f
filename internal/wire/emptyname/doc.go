// Package emptyname finds empty names in command lines and in requests to the API.
//
// An empty name usually comes from a variable that is not set. If it counted as a name that was left out, it would mean
// every tree, the local node, or the parent of a path. So the commands, the Go client and the API all refuse it.
package emptyname
