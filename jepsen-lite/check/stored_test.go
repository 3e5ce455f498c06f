package check

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// storedRun has a counter that reaches 2 on n1, and moves to n2.
func storedRun() *Input {
	in := &Input{Stored: []history.Stored{
		{Type: history.Opened, Node: "n1", Life: 1},
		{Type: history.Saved, Node: "n1", Life: 1, Value: 1},
		{Type: history.Saved, Node: "n1", Life: 1, Value: 2},
		{Type: history.Flushed, Node: "n1", Life: 1, Mapped: 2},
		{Type: history.Opened, Node: "n2", Life: 2, Value: 2, Mapped: 2},
		{Type: history.Saved, Node: "n2", Life: 2, Value: 3},
		{Type: history.Verified, Node: "n1", Life: 1},
		{Type: history.Verified, Node: "n2", Life: 2},
	}}
	for i := range in.Stored {
		in.Stored[i].Child, in.Stored[i].Time = "kept/a", ms(100*i)
	}
	return in
}

func TestCheckersOfVolumesAndFiles(t *testing.T) {
	const lastSave, flush, secondStart = 2, 3, 4
	for name, c := range map[string]struct {
		change func(s []history.Stored)
		says   string
	}{
		"good":                      {func([]history.Stored) {}, ""},
		"recorded in another order": {slices.Reverse[[]history.Stored], ""},
		"unacknowledged value":      {func(s []history.Stored) { s[secondStart].Value, s[secondStart+1].Value = 3, 4 }, ""},
		"mapped file not synced":    {func(s []history.Stored) { s[flush].Mapped, s[secondStart].Mapped = 0, 0 }, ""},
		"empty":                     {func(s []history.Stored) { s[secondStart].Value = 0 }, "an empty volume"},
		"older":                     {func(s []history.Stored) { s[secondStart].Value = 1 }, "an older volume"},
		"gap":                       {func(s []history.Stored) { s[secondStart].Gaps = 1 }, "lacks 1 of the values"},
		"older mapped file":         {func(s []history.Stored) { s[secondStart].Mapped = 1 }, "an older mapped file"},
		"the old run goes on":       {func(s []history.Stored) { s[lastSave].Time = ms(450) }, "two runs"},
		"no move":                   {func(s []history.Stored) { s[secondStart].Node, s[secondStart+1].Node = "n1", "n1" }, "no volume has moved"},
		"wrong files":               {func(s []history.Stored) { s[len(s)-1].Fault = "a wrong checksum" }, "wrong files"},
		"files on one node":         {func(s []history.Stored) { s[len(s)-1].Node = "n1" }, "vacuous: shipped files"},
	} {
		t.Run(name, func(t *testing.T) {
			in := storedRun()
			c.change(in.Stored)
			var v Verdict
			checkVolumes(in, &v)
			checkShippedFiles(in, &v)
			got := strings.Join(v.Findings, "\n")
			if len(v.Findings) > 1 || !strings.Contains(got, c.says) || c.says == "" && got != "" {
				t.Errorf("the findings are %q, want %q", got, c.says)
			}
		})
	}
}
