// Package patch builds programs from changed sources, by go build -overlay: the files
// themselves stay as they are.
//
// # Faults
//
// A patch names the one place in a file that it changes. If the file does not have
// that text exactly once, because the source has moved on, the patch is refused by
// name, and nothing is built.
//
// # Tests
//
// internal/test/simtest/overlay changes Go's runtime with it, internal/test/e2e and
// internal/test/compat make later versions of this module.
package patch
