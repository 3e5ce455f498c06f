package spec

import (
	"bytes"
	"encoding/json"
	"os"
	"regexp"
	"testing"

	"github.com/selfware/selfware/internal/syntax/envfile"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/tree"
)

// releasedTree is a file, and the spec that a release has read from it.
type releasedTree struct {
	Name, File string
	Spec       json.RawMessage
}

func forEachReleasedTree(t *testing.T, check func(t *testing.T, released releasedTree, stored tree.Spec)) {
	frozen.ForEachRelease(t, func(t *testing.T, release string) {
		text, err := os.ReadFile("testdata/" + release + "/trees.json")
		if err != nil {
			t.Fatal(err)
		}
		var trees []releasedTree
		if err := json.Unmarshal(text, &trees); err != nil || len(trees) == 0 {
			t.Fatalf("%d trees: %v", len(trees), err)
		}
		for _, released := range trees {
			var stored tree.Spec
			if err := json.Unmarshal(released.Spec, &stored); err != nil {
				t.Fatal(err)
			}
			check(t, released, stored)
		}
	})
}

// TestFilesOfReleases checks that a file which had today's defaults still means the same. Another default, or another
// field in the result, would restart the children of everybody who applies the file again. Other files must stay valid,
// except as the changelog says.
func TestFilesOfReleases(t *testing.T) {
	listedErrors := regexp.MustCompile(`edition 1 is no longer supported|\$\(\w+\) (is not set|refers to itself)`)
	forEachReleasedTree(t, func(t *testing.T, released releasedTree, stored tree.Spec) {
		s, err := Parse(released.Name, []byte(released.File))
		if err != nil && (stored.HasServiceRules() || !listedErrors.MatchString(err.Error())) {
			t.Errorf("a file that was valid is not any more: %v\n%s", err, released.File)
		}
		if err != nil || !stored.HasServiceRules() {
			return
		}
		envfile.KeepFormats(&s, &stored) // as an apply does
		keepJobsUnleased(s.Children, stored.Children)
		got, err := json.Marshal(s)
		if err != nil {
			t.Fatal(err)
		}
		// The default of on_exhausted.max has changed, which restarts no child. A file may still name the former value.
		asToday := func(spec []byte) []byte {
			return bytes.ReplaceAll(spec, []byte(`"retry_max":300000000000`), []byte(`"retry_max":30000000000`))
		}
		if !bytes.Equal(asToday(got), asToday(released.Spec)) {
			t.Errorf("%s\n%s\nthe release read %s\nthis build reads %s", released.Name, released.File, released.Spec, got)
		}
	})
}

// keepJobsUnleased undoes the default that makes jobs exclusive. That change restarts nothing.
func keepJobsUnleased(children, stored []tree.ChildSpec) {
	for i := range min(len(children), len(stored)) {
		if children[i].Job != nil && !stored[i].Exclusive {
			children[i].Exclusive = false
		}
		keepJobsUnleased(children[i].Children, stored[i].Children)
	}
}

func TestFormatKeepsTreesOfReleases(t *testing.T) {
	forEachReleasedTree(t, func(t *testing.T, _ releasedTree, stored tree.Spec) {
		stored.EachProgram(func(_ string, p *tree.Program) { p.Log = p.Log.WithMaxAge(logAgeOf(p)) }) // an empty Log is the same as none
		if !stored.HasServiceRules() {
			checkFormatKeepsBehavior(t, stored)
		}
	})
}
