// Package cronstep handles steps in cron expressions that are at least as large as their range, such as
// */60 for the minute. A crontab accepts such steps, and they select only the start of the range. The
// cron library refuses them, so package schedule rewrites them first. Version 0.2 did not rewrite them,
// so package tree requires level 2 for a schedule with such a step.
package cronstep
