// Package treefile reads the trees that a command works on: from tree files, from a Compose project, or from the running
// cluster. It warns about settings that are valid, but probably not meant.
package treefile
