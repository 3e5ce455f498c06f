// Package gitindex finds out which files git tracks.
//
// It reads the index itself, so that the result is the same for every user of the machine, whether git is installed or not.
// The format is described in gitformat-index(5). A damaged index tracks nothing.
package gitindex
