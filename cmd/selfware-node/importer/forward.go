package importer

import (
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/importer"
)

// MaxFile limits the bytes of a file, together with all that it includes.
const MaxFile = importer.MaxFile

// Options supply what the file itself does not say. All fields may be empty.
type Options = importer.Options

// Result is a valid tree file.
type Result = importer.Result

// Formats lists the values of Options.Format.
func Formats() (names []string) { return importer.Formats() }

// Locate returns the file to read for a path. That is the path itself or, for an instance such as postgresql@15-main.service
// that has no file of its own, its template.
func Locate(path string) string { return importer.Locate(path) }

// Import converts data, which was read from the file path, or from standard input if that is "-".
func Import(path string, data []byte, o Options) (Result, error) {
	return importer.Import(path, data, o)
}

// ConvertProject converts a Compose project to the tree that apply deploys. path and data are as for Import.
func ConvertProject(path string, data []byte, o composedeploy.Options) (*composedeploy.Project, error) {
	return importer.ConvertProject(path, data, o)
}
