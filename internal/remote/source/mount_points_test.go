package source

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestMountPointsDoNotDependOnTheirContent(t *testing.T) {
	points := []MountPoint{{Path: "app.db", IsFile: true, OmitsContent: true}, {Path: "var/log", OmitsContent: true}}
	var digests []string
	for _, files := range []map[string]string{{"z": "code"}, {"z": "code", "app.db": "rows", "var/log/a": "line", ".env": "A=b"}} {
		dir := makeFolder(t, files)
		s, err := Open(t.Context(), tree.Files{Path: dir}, Options{MountPoints: points, LeftOut: []string{dir + "/.env"}})
		must(t, err)
		var names []string
		for _, e := range s.Manifest.Entries {
			names = append(names, e.Path)
		}
		code, err := s.Blocks.ReadHash(s.Manifest.Entries[len(names)-1].Blocks[0], nil)
		if got := strings.Join(names, " "); got != ". app.db var var/log z" || string(code) != "code" {
			t.Errorf("got the entries %s, and the content %q with %v", got, code, err)
		}
		digests = append(digests, s.Manifest.Digest())
		must(t, s.Close())
	}
	if digests[0] != digests[1] {
		t.Error("the digest depends on files that are left out")
	}
}
