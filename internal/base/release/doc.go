// Package release says which versions this build can run beside, and words the refusal of the others.
//
// A running cluster is upgraded one release at a time. Releases are compared by their level, which is the version of the
// rules of the replicated state, because a packager may give a binary any version string.
package release
