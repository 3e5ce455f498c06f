package patch

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestPatchesOfOneFile: they build on each other, the source stays as it is, and a new
// file goes with them.
func TestPatchesOfOneFile(t *testing.T) {
	source, dir := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(source, "a.go"), []byte("one two"), 0o644); err != nil {
		t.Fatal(err)
	}
	overlay, err := Write(source, dir, []Patch{{"a.go", "one", "1"}, {"a.go", "1 two", "1 2"}}, map[string]string{"sub/a.go": "new"})
	if err != nil {
		t.Fatal(err)
	}
	var said struct{ Replace map[string]string }
	data, err := os.ReadFile(overlay)
	if err == nil {
		err = json.Unmarshal(data, &said)
	}
	if err != nil || len(said.Replace) != 2 {
		t.Fatalf("%s, %v", data, err)
	}
	for name, want := range map[string]string{"a.go": "1 2", "sub/a.go": "new"} {
		if text, err := os.ReadFile(said.Replace[filepath.Join(source, name)]); err != nil || string(text) != want {
			t.Errorf("%s: %q, %v", name, text, err)
		}
	}
	if text, _ := os.ReadFile(filepath.Join(source, "a.go")); string(text) != "one two" {
		t.Errorf("the source is %q", text)
	}
}

// TestAPlaceThatMovedIsNamed: a text that is gone, or there twice, is no place.
func TestAPlaceThatMovedIsNamed(t *testing.T) {
	for _, old := range []string{"gone", "o"} {
		err := Patch{"a.go", old, ""}.apply("", map[string]string{"a.go": "one two"})
		if err == nil || !strings.Contains(err.Error(), `a.go: it has "`+old+`"`) {
			t.Errorf("%s: %v", old, err)
		}
	}
}
