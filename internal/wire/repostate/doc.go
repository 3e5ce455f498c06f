// Package repostate has what the cluster remembers about a repository of restic: its id and the result of its last check.
// The leader derives a [Task] from that [State], and the node that stores a backup answers with the State that it has found.
// The package is pure, and State is part of the replicated state.
package repostate
