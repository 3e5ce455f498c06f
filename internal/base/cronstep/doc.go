// Package cronstep rewrites the parts of a cron expression that a crontab accepts and the cron library
// refuses:
//
//   - a step at least as large as its range, such as */60 for the minute, which selects only the start
//   - a range that ends too high but whose step never gets there, such as 1-60/2 for the minute
//   - a name with more than three letters, such as monday
//   - a random value, such as 10~40
//
// Package schedule rewrites them before it calls the library. Version 0.2 did not, so package tree
// requires level 2 for a schedule that has one of them. WrapBounds is apart from these, because every
// version accepts a range such as 24-6 for the hour.
package cronstep
