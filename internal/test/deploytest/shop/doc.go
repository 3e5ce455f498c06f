// Shop is the application that package deploytest deploys. Its argument is web, worker, migrate, db, side, console or
// check.
//
// Its image sets VERSION, and the faults of that version in WEB and MIGRATION. Each process reports what it does to
// the test's monitor, and waits for the answer, so the order of the reports is the order of the events.
package main
