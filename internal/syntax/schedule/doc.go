// Package schedule says when a job is due. It reads cron expressions, their short forms such as
// @hourly, intervals such as "every 10m", and "manual".
//
// A library parses the five fields and finds the next time on a calendar without daylight saving. This
// package maps that time to a time zone by the rules of cron(8). A job with a fixed hour and minute runs
// once on a day when its time occurs twice, and runs right after the change if the clocks skip its time.
// A job with * in the hour or the minute simply follows the clock.
//
// Zones come from the machine, or from the binary if the machine has none. Machines may disagree
// about them, so the replicated state never calls this package: the leader does, and writes the
// resulting times into the log. Nothing here reads a clock.
package schedule
