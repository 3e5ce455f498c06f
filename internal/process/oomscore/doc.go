// Package oomscore has the values of oom_score_adj by which the kernel chooses a process when memory runs out.
//
// The kernel kills the process with the highest sum of its score and its size, in thousandths of the memory. Children
// without a volume have the highest score, children with a volume follow, and the node comes last. The scores are fixed,
// because growth does not tell a leak from a database that fills its cache.
//
// # Faults
//
//   - The node may not lower its own score: the scores of its children are higher instead. Raising needs no privilege.
//   - A score cannot be read or written: the process keeps the score that it has.
package oomscore
