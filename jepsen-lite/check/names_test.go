package check

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// namesRun builds a run with the names a to d in a pool for three. Each operation takes 10 ms, and begins 100 ms after the last.
type namesRun struct {
	*Input
	now int
}

func (r *namesRun) send(kind history.Kind, names string, outcome history.OpType) *history.Op {
	r.now += 100
	answer := r.op(r.now, "n1", kind, "saas/a", "", outcome)
	answer.Values = strings.Fields(names)
	if kind != history.ListNames {
		r.Ops[len(r.Ops)-2].Values = answer.Values
	}
	return answer
}

func (r *namesRun) add(names string)    { r.send(history.AddNames, names, history.OK) }
func (r *namesRun) remove(names string) { r.send(history.RemoveNames, names, history.OK) }
func (r *namesRun) list(names string)   { r.send(history.ListNames, names, history.OK) }
func (r *namesRun) refuse(names string) {
	r.send(history.AddNames, names, history.Fail).Error = history.Refused
}

// end lists names for the last time, and gives each name in running a life until the nodes are killed.
func (r *namesRun) end(listed, running string) {
	r.send(history.ListNames, listed, history.OK)
	r.Ops[len(r.Ops)-2].Final = true
	for i, name := range strings.Fields(running) {
		r.live("saas/a/"+name, "n1", uint64(i+1), 4000, 5100, 0)
	}
}

// recoverAt adds a forced recovery that keeps the log up to index.
func (r *namesRun) recoverAt(index uint64) {
	r.now += 100
	r.Faults = append(r.Faults, history.Fault{Effects: []history.Effect{{Kind: history.Recovered, To: ms(r.now), Index: index}}})
}

func TestCheckerOfNames(t *testing.T) {
	const noOrder = "no order of"
	add, remove := history.AddNames, history.RemoveNames
	// Each history begins with a pool that has the name a, after the log entry 2.
	for name, c := range map[string]struct {
		play func(r *namesRun)
		says string
	}{
		"good":                    {func(r *namesRun) { r.add("a b c"); r.refuse("d"); r.remove("a d"); r.end("b c", "b c") }, ""},
		"lost add":                {func(r *namesRun) { r.add("b"); r.end("a", "a") }, noOrder},
		"lost removal":            {func(r *namesRun) { r.remove("a"); r.end("a", "a") }, noOrder},
		"stale list":              {func(r *namesRun) { r.add("b"); r.list("a"); r.end("a b", "a b") }, noOrder},
		"unanswered and done":     {func(r *namesRun) { r.send(add, "b c", history.Info); r.list("a"); r.end("a b c", "a b c") }, ""},
		"unanswered and not done": {func(r *namesRun) { r.send(remove, "a", history.Info); r.end("a", "a") }, ""},
		"unanswered and undone":   {func(r *namesRun) { r.send(add, "b", history.Info); r.list("a b"); r.end("a", "a") }, noOrder},
		"done without the log":    {func(r *namesRun) { r.Log.Complete = true; r.send(add, "b", history.Info); r.end("a b", "a b") }, noOrder},
		"half an add":             {func(r *namesRun) { r.send(add, "b c", history.Info); r.end("a b", "a b") }, noOrder},
		"half a removal":          {func(r *namesRun) { r.add("b"); r.send(remove, "a b", history.Info); r.end("b", "b") }, noOrder},
		"refused, but half done":  {func(r *namesRun) { r.refuse("b c d"); r.end("a b c", "a b c") }, noOrder},
		"refused below the limit": {func(r *namesRun) { r.refuse("a b c"); r.end("a", "a") }, noOrder},
		"above the limit":         {func(r *namesRun) { r.add("b c d"); r.end("a b c d", "a b c d") }, noOrder},
		"failed, but done":        {func(r *namesRun) { r.send(add, "b", history.Fail); r.end("a b", "a b") }, noOrder},
		"lost in a recovery":      {func(r *namesRun) { r.add("b"); r.recoverAt(2); r.end("a", "a") }, ""},
		"lost despite a recovery": {func(r *namesRun) { r.add("b"); r.recoverAt(3); r.end("a", "a") }, noOrder},
		"unknown name":            {func(r *namesRun) { r.list("a x"); r.end("a", "a") }, `"x" twice, or no client uses`},
		"listed twice":            {func(r *namesRun) { r.end("a a", "a") }, `"a" twice`},
		"does not run":            {func(r *namesRun) { r.end("a", "") }, "saas/a/a is listed at the end, and has 0 lives"},
		"runs twice":              {func(r *namesRun) { r.end("a", "a a") }, "saas/a/a is listed at the end, and has 2 lives"},
		"runs after its removal":  {func(r *namesRun) { r.end("a", "a b") }, "saas/a/b runs at the end"},
		"no last list":            {func(r *namesRun) { r.list("a") }, "vacuous: the names were not listed"},
	} {
		t.Run(name, func(t *testing.T) {
			r := &namesRun{Input: &Input{Run: history.Run{MaxNames: 3, Killed: ms(5000)}}}
			for name := range strings.FieldsSeq("a b c d") {
				r.Run.Children = append(r.Run.Children, history.Child{Path: "saas/a/" + name, Named: true})
			}
			r.add("a b")
			r.remove("b")
			r.live("saas/a/b", "n1", 1, 110, 220, 210)
			c.play(r)
			var v Verdict
			checkNames(r.Input, &v)
			got := strings.Join(v.Findings, "\n")
			if len(v.Findings) > 1 || !strings.Contains(got, c.says) || c.says == "" && got != "" {
				t.Errorf("the findings are %q, want %q", got, c.says)
			}
		})
	}
}
