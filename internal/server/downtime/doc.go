// Package downtime computes how long the workers of a tree are down after each kind of fault. A node uses it to answer
// /v1/explain, and the command `explain` uses it for a tree file that has not been applied.
package downtime
