// Package witness provides the ground truth of a run. A witness is a child of the cluster under test:
// the tester's own program, run as `jepsen-lite witness`. It reports to the tester over a unix socket,
// which network faults do not affect. It reports its start, a heartbeat every 20 ms, a request to stop,
// and that it is about to exit. The [Collector] is the other end of the socket.
//
// # What a life is
//
// A life is one process, from its start ("born") to its last heartbeat. The child stamps both itself
// with the machine's monotonic clock, so a busy tester does not distort them. The kernel closes the
// socket when the process exits for any reason. The tester stamps that event ("gone").
//
// # Limits
//
// A process may run for up to 20 ms after its last heartbeat. It also starts some milliseconds before
// "born", because the program takes time to reach its first line. Overlaps shorter than that are not
// detected.
//
// # Scripts
//
// A script can make a witness crash at a random time that is derived from its epoch, ignore SIGTERM, or
// stop slowly. The witness can increment a register in the collector that refuses outdated epochs, which
// is the kind of resource that P13 protects. It can also serve its own register on a port, and that
// register checks nothing (P19).
//
// A witness with a volume keeps a counter there, and reports the value that it finds at its start and each value that it
// has synced (P23). A witness with shipped files compares them with a checksum in its arguments (P22).
//
// # Loads
//
// With a [Load] in place of a script, the program uses up processors or a disk until a given time (P26).
package witness
