package composedata

import (
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/remote/gitindex"
	"github.com/selfware/selfware/tree"
)

func TestTrackedFilesAreFirstContent(t *testing.T) {
	runningWith := func(c tree.Container) *tree.Program {
		return &tree.Program{Volumes: []tree.Volume{{Name: "a-www", Path: "/www"}}, Container: &c}
	}
	file, folder := tree.Mount{Path: "/www/a.txt"}, tree.Mount{Path: "/www/css"}
	for name, c := range map[string]struct {
		services, kind string
		running        *tree.Program
		want           string
	}{
		"new volume": {"a: ./pub:/www", "data", nil, "a:/www=a-www<./pub"},
		"scratch":    {"a: ./pub:/www", "scratch", nil, "a:/www=./pub,scratch<./pub"},
		"usual path": {"a: ./pub:/uploads", "data", nil, "a:/uploads=a-uploads<./pub"},
		"database":   {"a: ./pub:/var/lib/mysql", "data", nil, "a:/var/lib/mysql=a-mysql"},
		"in code":    {"a: .:/app:ro", "data", nil, "a:/app/pub=a-pub,ro<./pub a:/app=."},
		"shipped":    {"a: ./pub:/www", "data, ./pub/css: shipped", nil, "a:/www/css=./pub/css a:/www=a-www<./pub"},
		"readers": {"a: ./pub:/www; b: ./pub/css:/c:ro ./pub/a.txt:/f:ro", "data", nil,
			"a:/www=a-www,shared<./pub b:/c=a-www/css,shared,ro<./pub/css b:/f=a-www/a.txt,shared,ro<./pub/a.txt"},
		"again": {"a: ./pub:/www", "data", runningWith(tree.Container{FirstContent: []tree.Mount{{Path: "/www"}}}),
			"a:/www=a-www<./pub"},
		"from 0.5": {"a: ./pub:/www", "data", runningWith(tree.Container{}), "a:/www=a-www<./pub,later"},
		"from 0.6": {"a: ./pub:/www", "data", runningWith(tree.Container{Mounts: []tree.Mount{file, folder}}),
			"a:/www/a.txt=./pub/a.txt a:/www/css=./pub/css a:/www=a-www"},
		"from 0.6, with a new folder": {"a: ./pub:/www", "data", runningWith(tree.Container{Mounts: []tree.Mount{file}}),
			"a:/www/a.txt=./pub/a.txt a:/www=a-www<./pub"},
	} {
		dir := writeProject(t, "+main.py +pub/a.txt +pub/css/a.css +pub/app.db +pub/kept/.keep pub/upload")
		project := loadProject(t, dir, c.services+"\nx-selfware-volumes: {./pub: "+c.kind+"}")
		plan, err := NewRepeatable(project, dir, map[string]*tree.Program{"a": c.running})
		must(t, err)
		if got := strings.TrimPrefix(describeMounts(plan), "a:/www/kept=./pub/kept,scratch "); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
		if strings.HasPrefix(name, "from 0.6") != (plan.StillCovering != nil) {
			t.Errorf("%s: the plan warns of %q", name, plan.StillCovering)
		}
	}
}

func TestOnlyTrackedFilesAreFirstContent(t *testing.T) {
	dir := writeProject(t, "+pub/up/default pub/up/own +pub/kept/.keep pub/made/own +pub/app.db +pub/in +pub/out +pub/loop")
	for link, target := range map[string]string{"in": "up/default", "out": "../pub/up", "loop": "loop"} {
		must(t, os.Remove(dir+"/pub/"+link))
		must(t, os.Symlink(target, dir+"/pub/"+link))
	}
	plan, err := NewRepeatable(loadProject(t, dir, "a: ./pub:/www\nx-selfware-volumes: {./pub: data}"), dir, nil)
	must(t, err)
	for entries, want := range map[string]bool{"up up/default kept in": true, "up/own made app.db out loop": false} {
		for entry := range strings.FieldsSeq(entries) {
			if got := plan.IsFirstContent(gitindex.ResolveLinks(dir+"/pub"), entry); got != want {
				t.Errorf("%s is shipped: %t", entry, got)
			}
		}
	}
}
