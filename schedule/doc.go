// Package schedule says when a job is due. It reads cron expressions, their short forms such as
// @hourly, intervals such as "every 10m", and "manual".
//
// A library parses the five fields and finds the next time on a calendar without daylight saving.
// This package maps that to a time zone, by the rules of cron(8): a job with a fixed hour and minute
// runs once on a day when its time occurs twice, and right after the change if its time is left out.
// A job with * in one of the two fields follows the clock as it is.
//
// Zones come from the machine, or from the binary if the machine has none. Machines may disagree
// about them, so the replicated state never calls this package: the leader does, and writes the
// resulting times into the log. Nothing here reads a clock.
package schedule
