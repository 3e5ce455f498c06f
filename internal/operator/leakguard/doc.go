// Package leakguard makes the kernel kill a child that leaks memory, rather than the largest process.
//
// The kernel compares single processes. So it kills a database when a service leaks in several smaller workers. The sum of
// a child's processes is no better guide, because PostgreSQL is large only in sum. This package looks at growth instead.
//
// A [Guard] measures the children whenever the machine's use of memory has changed by 1 %. Its history is therefore
// ordered by memory and not by time, and a leak of weeks looks the same as a leak of minutes. While the machine is short
// of memory, the Guard raises the OOM score of the child that has grown the most. If the evidence is unclear, or memory has
// gone to programs outside the node, it changes nothing. It never kills a process itself.
//
// # Faults
//
//   - The node has no memory controller: no child seems to grow, and the kernel chooses as usual.
//   - Memory runs out between two measurements: the kernel chooses as usual.
//   - The agent is killed while a score is raised: the next agent recognizes the score by its value, and lowers it. The
//     history is lost.
package leakguard
