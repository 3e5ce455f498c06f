// Package soaktest checks that nothing grows on a node that works for a long time. "make soak-growth" runs three
// real nodes under a constant load, and samples their processes and folders. The mean of each figure in the last third
// of the run may be at most 10 % above its mean in the middle third.
//
// # Things that fill slowly
//
// The first third is not judged. In it, the load fills what a node keeps up to a limit: the events, the request ids,
// the raft log with its two snapshots, the rotated logs, the retired copies of a volume and the keeper's heap.
// In a run of 30 minutes or more, the first third goes on until they are full. The test fails if that takes three
// times as long as planned. A shorter run says what is not full, and does not judge the figures that depend on it.
//
// Four figures cannot level off in ten minutes. They are compared with their limits, which the table shows:
//
//   - Shipped folders are kept for an hour.
//   - The marks for the starts and ends of a child's runs are rotated at 256 KiB, whatever its max_size is.
//   - The keeper's record of processes is rewritten after 4,096 lines.
//   - raft.db grows and reserves space in steps of many MiB. The pages that it uses are judged by the 10 %.
//
// The number of threads may always grow by eight. On a busy machine Go adds several threads at once, and it never ends
// an idle thread. A thread that leaked with any kind of work would add dozens.
//
// Only the agent reports its goroutines. A goroutine that leaks in another process shows in its memory.
//
// # Finding a leak
//
// The test keeps a temporary folder with samples.tsv, and with each node's log, goroutines, descriptors, files and metrics
// at the end of each third. Compare two thirds. GROWTH_TIME=2h makes the run longer.
package soaktest
