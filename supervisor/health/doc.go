// Package health checks the health of programs and machines. It provides HealthStatus, several checks,
// and HealthMonitor, which repeats a check and reports changes. The names and the JSON format come from
// the Rust supervisor that selfware grew from. The package links no other module, so any Go
// program can use it.
//
// The status changes only after several equal results in a row: FailureThreshold failures make it
// Unhealthy, and SuccessThreshold successes make it healthy again. Degraded is not a failure, and is
// reported at once. A HealthMonitor only reports the status, and Worst combines several statuses. To make a supervisor
// act on the status, use a *Config as the Check of a supervisor.Child. The values mean:
//
//   - Degraded: it works, but not well. Nothing is done.
//   - Unhealthy, Warning: it is recorded.
//   - Unhealthy, Critical: it counts as a crash, and is restarted by the restart policy.
//   - Unhealthy, Fatal: a restart would not help, so it is escalated at once.
//
// # Checks
//
// HTTP, TCP, GRPC (grpc.health.v1) and Exec query a program. Heartbeat waits for the program to report.
// Memory, Disk and Clock check the machine. Func turns a function into a check, and any type that
// implements HealthCheck can be used.
//
// # Guarantees
//
//   - A monitor runs one check at a time. Monitors that share Slots together run at most cap(Slots)
//     checks. Checks that continue after their Timeout are not counted, and there is at most one such
//     check per monitor.
//   - The time that a check waits for a slot does not count towards its Timeout, so an overloaded
//     monitoring process reports nothing as unhealthy. The same holds if that process was suspended:
//     when a check starts late, the delay does not count as time without a Heartbeat.
//   - No goroutine is left when the Run of a monitor has returned. Between two checks only Run's own goroutine exists.
//   - The first check begins one Interval after Run. A failure is reported at most (Interval +
//     Timeout) × FailureThreshold after it began, plus the wait for slots.
//
// # Failures
//
//   - A check that does not answer within Timeout has failed, even if it ignores its context. While it
//     is still running, no other check is started, another failure is counted at each Interval, and the
//     monitor's Run cannot return. Config.Run leaves such a check behind.
//   - A check that panics has failed. The reason is the value of the panic.
//   - An answer that never ends: HTTP reads no body, GRPC reads 4 KiB, Exec keeps 256 bytes.
//
// # Tests
//
// Monitors, thresholds and heartbeats are tested with testing/synctest, so no test sleeps. TCP,
// HTTP and GRPC ask real servers on the loopback interface, and Exec runs real programs.
package health
