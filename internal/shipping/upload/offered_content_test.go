package upload

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/shipping/fileapi"
	"github.com/selfware/selfware/internal/shipping/folder"
	"github.com/selfware/selfware/internal/shipping/folder/source"
	"github.com/selfware/selfware/tree"
)

func TestOfferedFilesAreNamed(t *testing.T) {
	manifest := &folder.Manifest{Entries: []folder.Entry{{Path: ".", Kind: folder.Dir}, {Path: "seed.db", Kind: folder.File, Size: 1}}}
	u := folderUse{
		child: &tree.ChildSpec{Program: &tree.Program{Container: &tree.Container{Mounts: []tree.Mount{{Path: "/data/logo"}}}}},
		mount: &tree.Mount{Path: "/data"}, local: &localFolder{Source: &source.Source{Manifest: manifest}, name: "d"},
	}
	for _, c := range []struct {
		added    string
		unlisted int
		want     string // the list in each warning, with the word before it
	}{
		{"", 0, "[]"},
		{"logo", 0, "[]"},
		{"a seed.db-wal", 0, "[there: d/a, d/seed.db-wal]"},
		{"a app.db-wal", 0, "[there: d/a git: d/app.db-wal]"},
		{"0 1 2 3 4 5 6 7 8 9 10", 200, "[there: d/0, d/1, d/2, d/3, d/4, d/5, d/6, d/7, d/8, d/9, 201 more files]"},
	} {
		preview := fileapi.FilesPreview{Added: c.unlisted, Changes: []fileapi.FileChange{{Kind: "change", Path: "old"}}}
		for name := range strings.FieldsSeq(c.added) {
			preview.Added++
			preview.Changes = append(preview.Changes, fileapi.FileChange{Kind: "add", Path: name})
		}
		var ends []string
		for _, warning := range u.describeOfferedFiles(preview) {
			warning, _, _ = strings.Cut(warning, "; if they belong")
			sentence, _, _ := strings.Cut(warning, ": ")
			ends = append(ends, warning[strings.LastIndex(sentence, " ")+1:])
		}
		if got := fmt.Sprint(ends); got != c.want {
			t.Errorf("with %q, the warnings end with %s, want %s", c.added, got, c.want)
		}
	}
}

func TestScratchFileWaitsUnlessItsServiceIsDown(t *testing.T) {
	for statuses, want := range map[string]bool{"": false, "backoff": true, "failed backoff": true, "backoff running": false, "pending": false} {
		status := apitype.TreeStatus{Children: []apitype.ChildStatus{{Path: "t/web", Supervisor: true}, {Path: "t/web2", Status: "failed"}}}
		for i, s := range strings.Fields(statuses) {
			status.Children = append(status.Children, apitype.ChildStatus{Path: fmt.Sprint("t/web/", i+1), Status: s})
		}
		if got := isDownAfterFailure(status, "t/web"); got != want {
			t.Errorf("a service whose instances are %q counts as down: %t", statuses, got)
		}
	}
}
