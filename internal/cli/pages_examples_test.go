package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// treeNameLine matches the line that only a whole tree file has.
var treeNameLine = regexp.MustCompile(`(?m)^name: `)

// exampleFiles returns the text of each YAML file in and below examples/, by its path.
func exampleFiles(t *testing.T, root string) map[string]string {
	t.Helper()
	texts := make(map[string]string)
	err := fs.WalkDir(os.DirFS(root), "examples", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".yaml" {
			return err
		}
		text, err := os.ReadFile(filepath.Join(root, path))
		texts[path] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return texts
}
