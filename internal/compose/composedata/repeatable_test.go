package composedata

import (
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestEveryCheckoutGetsTheSamePlan(t *testing.T) {
	const commit = "+a.rb +lib/concerns/.keep +tmp/pids/.keep +storage/views/.keep +public/index.html "
	const want = "a:/app/log=./log,scratch a:/app/public/uploads=a-uploads a:/app/storage/views=a-storage/views,shared " +
		"a:/app/storage=a-storage,shared a:/app/tmp/pids=./tmp/pids,scratch a:/app/tmp=./tmp,scratch a:/app=."
	for _, untracked := range []string{"", "notes.txt lib/concerns/x new/x log/a.log tmp/pids/x storage/x public/uploads/a/x"} {
		dir := writeProject(t, commit+untracked)
		must(t, os.WriteFile(dir+"/.gitignore", []byte("/tmp/pids/*\n/storage/x\npublic/uploads/\n!.keep\n"), 0o600))
		for _, state := range []string{"with", "without"} {
			plan, err := NewRepeatable(loadProject(t, dir, "a: .:/app"), dir, nil)
			must(t, err)
			if got := describeMounts(plan); got != want {
				t.Errorf("%s git, and with the files %q:\ngot  %s\nwant %s", state, untracked, got, want)
			}
			must(t, os.RemoveAll(dir+"/.git"))
		}
	}
}

func TestMountsKeepWhatTheyAreInTheRunningTree(t *testing.T) {
	running := map[string]*tree.Program{"a": {
		Volumes:   []tree.Volume{{Name: "old", Path: "/app/up"}},
		Container: &tree.Container{Mounts: []tree.Mount{{Path: "/app"}}},
	}}
	for _, c := range []struct{ files, project, want string }{
		{"src/a.py", "a: ./src:/app", "a:/app/up=old a:/app=./src"},
		{"+src/a.py +src/up/b.py", "a: ./src:/app", "a:/app/up/b.py=./src/up/b.py a:/app/up=old a:/app=./src"},
		{"+src/a.py", "a: ./src:/app\nx-selfware-volumes: {./src/up: scratch}", "a:/app/up=./src/up,scratch a:/app=./src"},
		{"+src/a.py", "a: ./src:/app old:/new", "a:/app=./src a:/new=old"},
	} {
		dir := writeProject(t, c.files)
		plan, err := NewRepeatable(loadProject(t, dir, c.project), dir, running)
		must(t, err)
		if got := describeMounts(plan); got != c.want {
			t.Errorf("%s with %s:\ngot  %s\nwant %s", c.project, c.files, got, c.want)
		}
	}
}

func TestRepeatablePlanAsksInDoubt(t *testing.T) {
	for files, project := range map[string]string{"src/x": "a: ./src:/app", "+seed/x": "a: ./seed:/data", "notes": "a: ./notes:/notes"} {
		dir := writeProject(t, files)
		if _, err := NewRepeatable(loadProject(t, dir, project), dir, nil); err == nil || !strings.Contains(err.Error(), Extension) {
			t.Errorf("%s with %s: got %v", project, files, err)
		}
	}
}
