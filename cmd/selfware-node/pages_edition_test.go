package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	// treeNameLine matches the line that only a whole tree file has.
	treeNameLine = regexp.MustCompile(`(?m)^name: `)
	editionLine  = regexp.MustCompile(`(?m)^edition: 2\b`)
)

// TestPagesUseEdition2 checks that each tree file that a reader may copy has the defaults for services.
// The reference is left out, because it also describes edition 1.
func TestPagesUseEdition2(t *testing.T) {
	texts := exampleFiles(t, checkout)
	for page, text := range pages(t) {
		if strings.HasPrefix(page, "docs/reference/") {
			continue
		}
		blocks, _ := blocksOf(page, text)
		for _, b := range blocks {
			texts[b.String()] = b.text
		}
	}
	trees := 0
	for place, text := range texts {
		if isCompose := strings.Contains(text, "\nservices:"); isCompose || !treeNameLine.MatchString(text) {
			continue
		}
		trees++
		if !editionLine.MatchString(text) {
			t.Errorf("%s: the tree file lacks the line \"edition: 2\"", place)
		}
	}
	if trees == 0 {
		t.Error("found no tree files")
	}
}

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
