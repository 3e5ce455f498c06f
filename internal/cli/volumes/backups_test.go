package volumes

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
)

func TestChoiceOfABackup(t *testing.T) {
	hour := func(n int) time.Time { return time.Date(2026, 11, 4, n, 0, 0, 500, time.UTC) }
	until := func(n int) backupChoice { return backupChoice{until: hour(n).Truncate(time.Second)} }
	other := func(name string, at int, volume apitype.OtherVolume) []apitype.Backup {
		return []apitype.Backup{{Name: name, At: hour(at), Earlier: true, Other: volume}}
	}
	own := []apitype.Backup{
		{Name: "old", At: hour(6)},
		{Name: "snapshot", At: hour(7)},
		{Name: "copy", At: hour(7), Node: "n2"},
		{Name: "unreachable", At: hour(8), Node: "n3", Fault: "its node is lost"},
	}
	lost := slices.Concat(other("monday", 1, apitype.OtherVolume{ID: "a"}), other("tuesday", 4, apitype.OtherVolume{ID: "a"}))
	rehearsal := other("rehearsal", 3, apitype.OtherVolume{ID: "b", Created: hour(2)})
	later := other("later", 5, apitype.OtherVolume{ID: "c", Later: true})
	for i, test := range []struct {
		all    []apitype.Backup
		choice backupChoice
		want   string // ends with ? for a refusal
	}{
		{own, backupChoice{}, "copy"},
		{own, until(6), "old"},
		{own, until(5), "?"},
		{own, backupChoice{name: "snapshot"}, "snapshot"},
		{slices.Concat(own, other("running", 9, apitype.OtherVolume{ID: "b"})), until(10), "copy"},
		{slices.Concat(own, later), until(5), "later?"},
		{slices.Concat(own, later), backupChoice{name: "later"}, "later"},
		{slices.Concat(own, other("real", 1, apitype.OtherVolume{ID: "a", Rival: true})), backupChoice{}, "real copy?"},
		{append(own[:3:3], apitype.Backup{Name: "away", Earlier: true, Other: apitype.OtherVolume{Rival: true}, Fault: "its node is lost"}), backupChoice{}, "away copy?"},
		{slices.Concat(own, lost), until(5), "tuesday"},
		{lost, backupChoice{}, "tuesday"},
		{slices.Concat(lost, rehearsal), backupChoice{}, "tuesday rehearsal?"},
		{slices.Concat(lost, rehearsal), until(1), "monday"},
		{slices.Concat(lost[1:], rehearsal), until(3), "rehearsal?"}, // the real backup of that time has expired
	} {
		candidates, isClear := test.choice.listCandidates(test.all)
		var names []string
		for _, b := range candidates {
			names = append(names, b.Name)
		}
		if got := strings.Join(names, " ") + map[bool]string{false: "?"}[isClear]; got != test.want {
			t.Errorf("case %d gives %q, want %q", i, got, test.want)
		}
	}
	err := backupChoice{volume: "shop/data", into: "staging"}.refuseToGuess([]apitype.Backup{{Name: "shop/data@3f2a9c1d"}})
	if !strings.Contains(err.Error(), "selfware-node volumes restore shop/data@3f2a9c1d --into staging\n") {
		t.Errorf("the refusal is %v", err)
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
		{Name: "replaced", At: time.Unix(2, 0), Node: "n2", Fault: "it is the last backup before a restore"},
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
		v := apitype.Volume{Name: "shop/data", Node: "n2", Status: apitype.VolumeState(test.status), Mirror: &apitype.VolumeMirror{FailedOverFrom: test.from}}
		preview := apitype.RestorePreview{Volumes: []string{v.Name}, Sources: []string{v.Name}}
		show.RestorePreview(&out, apitype.Backup{Volume: v.Name}, preview, nil, []apitype.Volume{v}, console.Style())
		if strings.Contains(out.String(), "has failed over") != test.warns {
			t.Errorf("%+v prints:\n%s", test, &out)
		}
	}
}

func TestRestoreSaysWhereTheReplacedDataStays(t *testing.T) {
	for want, mirror := range map[string]*apitype.VolumeMirror{"retired/ in its store": nil, "mirrors/ in its store": {}} {
		var out strings.Builder
		v := apitype.Volume{Name: "shop/data", Node: "n2", Mirror: mirror}
		show.RestorePreview(&out, apitype.Backup{}, apitype.RestorePreview{Volumes: []string{v.Name}, Sources: []string{v.Name}}, nil, []apitype.Volume{v}, console.Style())
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in:\n%s", want, &out)
		}
	}
}
