// Package unseal decrypts items of the replicated state. A node has the state key for that. The command that restores a
// backup has only the recovery code, and needs no other part of a node.
package unseal
