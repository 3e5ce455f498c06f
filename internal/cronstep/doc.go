// Package cronstep handles steps in cron expressions that are at least as large as their range, such
// as */60 for the minute. A crontab accepts them, and they select only the start of the range. The
// cron library refuses them, so package schedule rewrites them first. Version 0.2 did not, so package
// tree asks for level 2 if a schedule has such a step.
package cronstep
