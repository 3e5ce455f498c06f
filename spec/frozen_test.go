package spec

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"

	"github.com/selfware/selfware/internal/test/compat/frozen"
)

// TestFilesOfReleases: a file still means what it meant to a release. Another default, or another
// field in the result, would restart the children of everybody who applies the file again.
func TestFilesOfReleases(t *testing.T) { frozen.ForEachRelease(t, checkFilesOfRelease) }

func checkFilesOfRelease(t *testing.T, release string) {
	text, err := os.ReadFile("testdata/" + release + "/trees.json")
	if err != nil {
		t.Fatal(err)
	}
	var trees []struct {
		Name, File string
		Spec       json.RawMessage
	}
	if err := json.Unmarshal(text, &trees); err != nil || len(trees) == 0 {
		t.Fatalf("%d trees: %v", len(trees), err)
	}
	for _, tree := range trees {
		s, err := Parse(tree.Name, []byte(tree.File))
		if err != nil {
			t.Errorf("a file that was valid is not any more: %v\n%s", err, tree.File)
			continue
		}
		got, err := json.Marshal(s)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(got, tree.Spec) {
			t.Errorf("%s\n%s\n%s read     %s\nthis build reads %s", tree.Name, tree.File, release, tree.Spec, got)
		}
	}
}
