// Package bug holds the seeded bugs, which test the tests.
//
// A seeded bug is a wrong line in place of a right one, behind "if seeded(name)". They stand
// in seeds/, one diff a package, and get into a build by go build -overlay alone: the
// product's source knows nothing of them. Such a build has them all, and one is switched on by
// SELFWARE_BUG in the environment.
//
// Every bug is assigned the checker that must catch it (see hunt/list.go).
// "make bugs" and "make test-all" run all of them.
//
// # Faults
//
// A right line that was changed since is named, and nothing is built: write the seed anew.
package bug
