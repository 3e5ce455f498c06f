// Package waitlist tells the next agent which starts were still waiting for their turn when an agent exited.
//
// The leader treats every run that a new agent does not list as lost. A temporary child or the run of a job would then
// fail although it has never started. So the runner writes the keys of waiting starts to a file in memory, which the
// keeper stores. The next agent lists those runs as its own, and starts them when the leader repeats their orders.
//
// # Faults and their outcome
//
//   - The agent is killed just after a fork: the key is still listed, but the keeper has the process, and the next agent
//     adopts it.
//   - The keeper exits, the file cannot be written, or the next agent exits before it has its orders: the runs are lost.
package waitlist
