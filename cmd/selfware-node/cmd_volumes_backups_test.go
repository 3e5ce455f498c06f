package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/test/fakeapi"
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

func TestSnapshotsAfterTheLastCopy(t *testing.T) {
	all := []apitype.Backup{
		{Name: "kept", At: time.Unix(1, 0), Node: "n1"},
		{Name: "replaced", At: time.Unix(2, 0), Node: "n2", Fault: "it has the data that a restore has replaced"},
		{Name: "of-replaced", At: time.Unix(2, 0)},
		{Name: "newer", At: time.Unix(3, 0)},
		{Name: "of-earlier-volume", At: time.Unix(4, 0), Earlier: true},
		{Name: "of-wrong-clock", At: time.Unix(9, 0)},
	}
	if got := listSnapshotsAfterCopies(all, time.Unix(5, 0)); len(got) != 1 || got[0].Name != "newer" {
		t.Errorf("got %+v", got)
	}
}

func TestRestoreWarnsOfAHealthyFailover(t *testing.T) {
	for _, test := range []struct {
		status, from string
		warns        bool
	}{{"ready", "n1", true}, {"faulty", "n1", false}, {"ready", "", false}} {
		var out strings.Builder
		v := apitype.Volume{Name: "shop/data", Node: "n2", Status: test.status, Mirror: &apitype.VolumeMirror{FailedOverFrom: test.from}}
		preview := apitype.RestorePreview{Volumes: []string{v.Name}, Sources: []string{v.Name}}
		show.RestorePreview(&out, apitype.Backup{Volume: v.Name}, preview, nil, []apitype.Volume{v}, outputStyle())
		if strings.Contains(out.String(), "has failed over") != test.warns {
			t.Errorf("%+v prints:\n%s", test, &out)
		}
	}
}

func TestRepairWarnsWithoutASavedImage(t *testing.T) {
	for refusal, want := range map[string]string{
		"": "",
		`{"code": "refused", "detail": "there is no room"}`: "there is no room",
	} {
		server := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method == http.MethodGet:
				fmt.Fprint(w, `[{"name": "shop/data", "status": "faulty", "mirror": {}}]`)
			case r.URL.Query().Has("dry_run") && refusal != "":
				w.Header().Set("Content-Type", "application/problem+json")
				w.WriteHeader(http.StatusConflict)
				fmt.Fprint(w, refusal)
			default:
				fmt.Fprint(w, `{"message": "Checked"}`)
			}
		})
		r := runBinary(t, ".", "", "volumes", "repair", "shop/data", "--api", server.URL)
		server.Close()
		if r.code != 0 || !strings.Contains(r.out, "Checked") || !strings.Contains(r.err, want) || strings.Contains(r.err, "warning") != (want != "") {
			t.Errorf("got %+v, want the warning %q", r, want)
		}
	}
}
