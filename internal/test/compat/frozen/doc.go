// Package frozen names the commits of the releases, and reads the source of the newest one from git.
//
// Tests keep the files that a release wrote in testdata/COMMIT, where COMMIT is that of the release. Those files never change,
// and a new release gets files of its own.
package frozen
