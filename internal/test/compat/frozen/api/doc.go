// Package api holds the library to the names that a release has exported.
//
// Each release has a file must_stay_COMMIT_test.go, which uses the names that the release has added.
// The files compile only as long as the names are there, with the types that they had. Command gen
// writes such a file.
package api
