// Package api holds the library to the names that a release has exported.
//
// must_stay_test.go (version 0.1), must_stay_75e9a60_test.go (version 0.2) and
// must_stay_51ca6fd5_test.go (version 0.3) use them all, so they compile only as long as the names
// are there, with the types that they had. Command gen writes such a file.
package api
