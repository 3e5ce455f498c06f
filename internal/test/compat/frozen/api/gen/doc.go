// Command gen writes a test file that uses everything that other modules can import from a
// release: each name, field and method of each package that is neither internal nor a command.
// The file also records which types can be compared with ==, the values of constants, and the
// JSON tags of fields. It leaves out what the files of earlier releases check already.
// Build gen in this tree, and run it in a checkout of the release:
//
//	go build -o /tmp/gen ./internal/test/compat/frozen/api/gen
//	folder=$PWD/internal/test/compat/frozen/api
//	(cd ../release && /tmp/gen c3cb8ca4 $folder)
//
// Then add the two lists at the end of the new file to the tests in kept_test.go.
package main
