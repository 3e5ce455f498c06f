package placement

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestPortsAndStaying(t *testing.T) {
	in := Input{
		Nodes: []Node{
			{ID: "a", Machine: "one", Eligible: true, Labels: map[string]string{tree.TakenLabel + "t/db:sql": "it is taken"}},
			{ID: "b", Machine: "one", Eligible: true}, {ID: "c", Eligible: true}, {ID: "d", Why: "is lost"},
		},
		Where: map[string]string{"t/old": "a"}, Listens: map[string][]string{"t/old": {"3000/tcp"}},
	}
	got := PlaceAll([]tree.Request{
		{Path: "t/second", Listens: []string{"3000/tcp"}},
		{Path: "t/third", Listens: []string{"3000/tcp"}},
		{Uses: []string{"t/db:sql"}, Last: "a"},
		{Stays: true, Last: "d"},
		{Stays: true, Last: "d", Only: "c"},
		{Stays: true, Last: "a", Avoid: []string{"a"}},
	}, in)
	for i, want := range []Result{{Node: "c"}, {Why: "b: t/old listens on port 3000/tcp"}, {Node: "b"}, {Why: "it must run on d"}, {Node: "c"}, {Node: "a"}} {
		if got[i].Node != want.Node || !strings.Contains(got[i].Why, want.Why) {
			t.Errorf("request %d: %+v", i, got[i])
		}
	}
}
