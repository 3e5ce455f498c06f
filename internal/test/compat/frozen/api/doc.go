// Package api holds the library to the names that a release has exported.
//
// must_stay_test.go (version 0.1) and one must_stay_COMMIT_test.go for each later release use them
// all, so they compile only as long as the names are there, with the types that they had. Command
// gen writes such a file.
package api
