// Package reference writes the pages of docs/reference from the code, and compares them with it.
//
// A package that owns what a page lists has a test that builds the page and calls Check. After a
// change this writes the pages again:
//
//	go test ./spec ./internal/server/api ./internal/cli -run Reference -update
//
// # Faults
//
// A page that is missing, or older than the code, fails the test, which says what to do.
// A link to a heading that the page does not have fails it too.
//
// # Tests
//
// The pages themselves, and a table of texts with what Markdown would misread.
package reference
