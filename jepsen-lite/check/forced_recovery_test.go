package check

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// recovered is the good run with a recovery at 5.5 s from a log that ends at index 35, and a write
// of 99 before it, at 4 s, which is in no log.
func recovered() *Input {
	in := good()
	in.Faults[0].Effects = append(in.Faults[0].Effects, history.Effect{
		Kind: history.Recovered, Nodes: []string{"n2"}, From: ms(5400), To: ms(5500), Index: 35,
	})
	in.op(4000, "n1", history.Write, "reg-0", "99", history.OK)
	in.Log.Commands = in.Log.Commands[:len(in.Log.Commands)-1]
	in.op(4100, "n1", history.Read, "reg-0", "99", history.OK)
	return in
}

// TestAcrossRecovery: a recovery takes back what the recovered log did not have, and nothing else.
func TestAcrossRecovery(t *testing.T) {
	for _, tt := range []struct {
		checker, name string
		spoil         func(*Input)
		want          string // "" is valid
	}{
		{"linearizable", "the register has what the log had", func(in *Input) { in.op(6000, "n2", history.Read, "reg-0", "9", history.OK) }, ""},
		{"linearizable", "what was lost shows again", func(in *Input) { in.op(6000, "n2", history.Read, "reg-0", "99", history.OK) }, "reg-0"},
		{"linearizable", "what the log had is lost too", func(in *Input) { in.op(6000, "n2", history.Read, "reg-0", "8", history.OK) }, "reg-0"},
		{"linearizable", "an unknown write shows before and is lost", func(in *Input) {
			in.op(4200, "n1", history.Write, "reg-0", "98", history.Info)
			in.op(4300, "n1", history.Read, "reg-0", "98", history.OK)
			in.op(6000, "n2", history.Read, "reg-0", "9", history.OK)
		}, ""},
		{"linearizable", "an unknown write is carried out after the recovery", func(in *Input) {
			op := in.op(4200, "n1", history.Write, "reg-0", "98", history.Info)
			in.Log.Commands = append(in.Log.Commands, history.Command{Index: 70, By: op.ID, Request: "r"})
			in.op(6000, "n2", history.Read, "reg-0", "9", history.OK)
			in.op(8000, "n2", history.Read, "reg-0", "98", history.OK)
		}, ""},
		{"durability", "a write is lost", func(*Input) {}, ""},
		{"durability", "a write after the recovery is lost", func(in *Input) {
			in.op(6000, "n2", history.Write, "reg-0", "97", history.OK)
			in.Log.Commands = in.Log.Commands[:len(in.Log.Commands)-1]
		}, "write reg-0 97 (jl-"},
		{"durability", "an element is lost", func(in *Input) {
			in.op(4500, "n1", history.Add, "set", "e9", history.OK)
			in.Log.Commands = in.Log.Commands[:len(in.Log.Commands)-1]
		}, ""},
		{"stopped", "a life that a lost entry began", func(in *Input) { in.live("toggled/a", "n1", 80, 5000, 5200, 0) }, ""},
		{"stopped", "a life that began after it", func(in *Input) { in.live("toggled/a", "n1", 80, 8000, 8200, 0) }, "toggled/a was stopped"},
		{"watch", "an event that was lost, and another in its place", func(in *Input) {
			in.Seen = append(in.Seen, history.Seen{Time: ms(5000), Subscriber: 0, Node: "n1", Index: 40, Sentence: "x"})
			in.Seen = append(in.Seen, history.Seen{Time: ms(7000), Subscriber: 0, Node: "n1", Index: 40, Sentence: "y"})
			in.Log.Records = append(in.Log.Records, history.Record{Index: 36}, history.Record{Index: 40, Sentence: "y"})
		}, ""},
		{"watch", "an event that was lost comes after the recovery", func(in *Input) {
			in.Seen = append(in.Seen, history.Seen{Time: ms(7000), Subscriber: 0, Node: "n1", Index: 40, Sentence: "x"})
		}, "not in the log"},
	} {
		t.Run(tt.checker+"/"+tt.name, func(t *testing.T) {
			in := recovered()
			tt.spoil(in)
			c, _ := Find(tt.checker)
			v := c.Check(in)
			if got := fmt.Sprint(v.Findings); v.Valid != (tt.want == "") || !strings.Contains(got, tt.want) {
				t.Errorf("got %s, want %q", got, tt.want)
			}
		})
	}
}

// TestOutsiders: only exit code 44 is right for what must not run.
func TestOutsiders(t *testing.T) {
	c, _ := Find("outsiders")
	for code, want := range map[int]string{44: "", 1: "copy of n1 ended with exit code 1, not 44", history.Endless: "copy of n1 went on"} {
		in := good()
		in.Faults[0].Exits = []history.Exit{{Node: "copy of n1", Code: code}, {Node: "copy of n1", Code: 44}}
		if v := c.Check(in); v.Valid != (want == "") || !strings.Contains(fmt.Sprint(v.Findings), want) {
			t.Errorf("code %d: %v", code, v.Findings)
		}
	}
	in := good()
	if in.Faults[0].Exits = []history.Exit{{Node: "copy of n1", Code: 1, Met: true}}; !c.Check(in).Valid {
		t.Error("a copy that has found its original may end with 1")
	}
	if c.Check(good()).Valid {
		t.Error("a run in which nothing was refused is valid")
	}
}
