package main

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

func TestChoiceOfABackup(t *testing.T) {
	hour := func(n int) time.Time { return time.Date(2026, 11, 4, n, 0, 0, 500, time.UTC) }
	all := []apitype.Backup{
		{Name: "old", At: hour(1)},
		{Name: "snapshot", At: hour(2)},
		{Name: "copy", At: hour(2), Node: "n2"},
		{Name: "unreachable", At: hour(3), Node: "n3", Fault: "its node is lost"},
		{Name: "of-earlier-volume", At: hour(4), Earlier: true},
	}
	for want, choice := range map[string]backupChoice{
		"copy":              {},
		"old":               {until: hour(1).Truncate(time.Second)},
		"of-earlier-volume": {until: hour(5)},
		"snapshot":          {name: "snapshot"},
		"":                  {until: hour(0)},
	} {
		if got, found := choice.pick(all); got.Name != want || found != (want != "") {
			t.Errorf("%+v picks %q, want %q", choice, got.Name, want)
		}
	}
}

func TestRestoreNamesTheConversionThatFollows(t *testing.T) {
	converting := &apitype.VolumeMirror{State: "converting"}
	all := []apitype.Volume{{Name: "blog/data", Mirror: converting}, {Name: "shop/data", Mirror: converting}, {Name: "shop/plain"}}
	got := describeConversions(all, []string{"shop/data", "shop/plain"})
	if !strings.HasPrefix(got, "shop/data is now being copied") || strings.Count(got, "\n") != 1 {
		t.Errorf("got %q", got)
	}
}
