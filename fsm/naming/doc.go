// Package naming prepares the sentences of the state for a reader. It replaces the ids of nodes by their names, and hides the
// paths that the reader must not learn. It is pure.
package naming
