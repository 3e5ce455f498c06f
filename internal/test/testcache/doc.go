// Command testcache lets "make test" use Go's cache of test results, also in a fresh clone, and only where that is safe.
//
//	testcache cached PACKAGE...     prints the packages whose results may come from the cache
//	testcache uncached PACKAGE...   prints the other packages that have tests
//	testcache run COMMAND...        runs a command, such as go test, in a copy of the module
//
// # What the cache sees
//
// Go reuses a pass if the test binary and its flags are the same, and so are the variables and the module's files that the
// tests read. It does not see what another program reads, files outside the module, the kernel, or anything that is read
// before the first test begins. choose.go lists the signs by which a package that may depend on these is found. Such a
// package always runs.
//
// The variables that choose a seed or a size are read before the first test. So if a variable of selfware or of the property
// tests is set, "run" turns the cache off.
//
// # The copy
//
// Go recognizes a file by its path, size and time, and all files of a fresh clone have other paths and times. So "run" copies
// the module to one fixed folder in the user's cache, and gives each file a time that is a hash of its content. Runs from
// several checkouts take turns.
//
// # Tests
//
// The tests seed bugs in a small module, in its code, its data and a program that it starts. Each bug must fail the run
// that follows a cached pass.
package main
