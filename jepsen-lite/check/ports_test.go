package check

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// portRun has a request each second. Epoch 2 follows epoch 1 in a planned move at 5 s; a fault lasts from 10 to 12 s.
func portRun() *Input {
	in := &Input{
		Run:    history.Run{Profile: "fast", Nodes: []string{"n1"}, Settled: ms(20_000)},
		Faults: []history.Fault{{Planned: true, Start: ms(4000), End: ms(7000)}, {Start: ms(10_000), End: ms(12_000)}},
	}
	for i := range 30 {
		in.Exchanges = append(in.Exchanges, history.Exchange{
			Kind: history.Read, Node: "n1", Fresh: true, Began: ms(1000 * i), Ended: ms(1000*i + 10),
			Reply: history.Reply{Value: "a", Epoch: uint64(1 + min(i/5, 1)), Said: ms(1000*i + 5)},
		})
	}
	in.Exchanges[0].Request = history.Request{Kind: history.Write, Value: "a"}
	return in
}

func TestPortCheckers(t *testing.T) {
	lose := func(in *Input, i int) *history.Exchange {
		x := &in.Exchanges[i]
		x.Error, x.Reply = "reset", history.Reply{}
		return x
	}
	starve := func(in *Input) {
		in.Samples = []history.Sample{{Time: ms(5000)}, {Time: ms(6000), Waited: time.Second}}
	}
	other := history.Request{Kind: history.Write, Value: "b"}
	for name, c := range map[string]struct {
		change func(*Input)
		says   string
	}{
		"good":                       {func(*Input) {}, ""},
		"lost in a move":             {func(in *Input) { lose(in, 5) }, "was lost"},
		"lost at the end":            {func(in *Input) { lose(in, 25) }, "was lost"},
		"lost in a fault":            {func(in *Input) { lose(in, 11) }, ""},
		"an open one ends":           {func(in *Input) { lose(in, 5).Fresh = false }, ""},
		"starved and slow":           {func(in *Input) { starve(in); lose(in, 5).Ended = ms(5200) }, ""},
		"starved and lost at once":   {func(in *Input) { starve(in); lose(in, 5) }, "was lost"},
		"a node is never served":     {func(in *Input) { in.Run.Nodes = []string{"n2"} }, "on n2"},
		"older epoch":                {func(in *Input) { in.Exchanges[8].Reply.Epoch = 1 }, "what epoch 1 said"},
		"older generation":           {func(in *Input) { in.Exchanges[4].Reply.Generation = 1 }, "what epoch 2 said"},
		"a reply under way":          {func(in *Input) { in.Exchanges[4].Ended = ms(9000) }, ""},
		"acknowledged write is lost": {func(in *Input) { in.Exchanges[3].Request = other }, "no order"},
		"unanswered write is lost":   {func(in *Input) { lose(in, 11).Request = other }, ""},
		"unanswered write is read":   {func(in *Input) { lose(in, 0) }, ""},
		"no clients":                 {func(in *Input) { in.Exchanges = nil }, "vacuous"},
	} {
		in, v := portRun(), new(Verdict)
		c.change(in)
		checkConnections(in, v)
		checkSuccession(in, v)
		if got := strings.Join(v.Findings, "\n"); (got == "") != (c.says == "") || !strings.Contains(got, c.says) {
			t.Errorf("%s: found %q, want %q", name, got, c.says)
		}
	}
}
