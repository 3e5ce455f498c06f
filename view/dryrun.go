package view

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// MaxSteps is how many steps, and how many decisions, a Preview names.
const MaxSteps = 200

// Preview is what an action would do, if every program stops and starts as it is told.
type Preview struct {
	Question string `json:"question" example:"Restart shop/store, and 11 others with it?"`
	Confirm  string `json:"confirm" doc:"Label of the button" example:"Restart 12 children"`
	Sentence string `json:"sentence" example:"12 children stop, 12 start."`
	Command  string `json:"command" example:"selfware-node restart shop/store --group"`
	Stops    int    `json:"stops" doc:"Children whose process ends"`
	Starts   int    `json:"starts"`
	Waits    int    `json:"waits" doc:"Children that should run afterwards, and cannot"`
	// Steps has those that wait last, and they are the last to be left out.
	Steps     []Step   `json:"steps" doc:"In order; not all, if there are many"`
	Decisions []string `json:"decisions" doc:"What is decided at once; not all, if there are many"`
	Partial   bool     `json:"partial,omitempty" doc:"It takes too many rounds to be followed to its end, so more may happen"`
}

// Step is one thing that happens to a child.
type Step struct {
	Round int    `json:"round" doc:"From 1; steps of the same round do not wait for each other"`
	Does  string `json:"does" enum:"stop,start,wait"`
	Path  string `json:"path"`
	Node  string `json:"node,omitempty"`
	Why   string `json:"why,omitempty" doc:"What it waits for"`
}

// DryRun carries out an action on a copy of the state, at the cluster time now. Its errors are those that
// the action would get. If only is set, the children of other trees are counted, but not named.
func DryRun(m *fsm.Machine, a Action, only string, now time.Duration) (Preview, error) {
	var cmd fsm.Command
	var names Names
	var err error
	m.View(func(v fsm.View) {
		names = NamesOf(v)
		if cmd, err = a.Command(v); err == nil && cmd.Needs().Level > v.Level() {
			err = fmt.Errorf("%w: the cluster can do that after its upgrade; see `selfware-node upgrade`", tree.ErrRefused)
		}
	})
	if err != nil {
		return Preview{}, err
	}
	cmd.By = "you"
	r, err := rehearse(m, cmd, now)
	if err != nil {
		return Preview{}, err
	}
	p := Preview{Command: a.CommandLine(), Decisions: []string{}, Partial: r.partial}
	for _, d := range r.decisions {
		if len(p.Decisions) < MaxSteps && within(only, d.Path) {
			p.Decisions = append(p.Decisions, names.Text(d.InWords().Sentence))
		}
	}
	p.word(a, r.steps)
	p.list(slices.DeleteFunc(r.steps, func(s step) bool { return !within(only, s.Path) }), names)
	return p, nil
}

// within reports whether a reader who may see only that tree, or all, may see a path.
func within(only, path string) bool { return only == "" || tree.TreeName(path) == only }

// under reports whether path is top or below it.
func under(top, path string) bool {
	rest, ok := strings.CutPrefix(path, top)
	return ok && (rest == "" || rest[0] == '/')
}

// list names the first steps, and numbers their rounds without gaps.
func (p *Preview) list(steps []step, names Names) {
	p.Steps = []Step{}
	room, round, last := MaxSteps-min(p.Waits, maxExplained), 0, -1
	for _, s := range steps {
		if len(p.Steps) == MaxSteps || len(p.Steps) >= room && s.Does != waits {
			continue
		}
		if s.Round != last {
			round, last = round+1, s.Round
		}
		p.Steps = append(p.Steps, Step{Round: round, Does: s.Does, Path: s.Path, Node: names.Of(s.Node), Why: names.Text(s.Why)})
	}
}

// word counts the steps, and writes the texts of the dialog.
func (p *Preview) word(a Action, steps []step) {
	counts, touched, others := map[string]int{}, map[string]bool{}, 0
	for _, s := range steps {
		counts[s.Does]++
		if !touched[s.Path] && !under(a.Target, s.Path) {
			others++
		}
		touched[s.Path] = true
	}
	p.Stops, p.Starts, p.Waits = counts[stops], counts[starts], counts[waits]
	p.Sentence = p.effect()
	verb, object := strings.TrimSuffix(a.Operation, "-node"), a.Target
	if of, ok := strings.CutPrefix(verb, fsm.VerbRollout); ok {
		verb, object = of, "the update of "+object
	}
	if verb == "scale" {
		object += " to " + number(a.Size)
	}
	if a.To != "" {
		object += " to " + a.To
	}
	verb = strings.ToUpper(verb[:1]) + verb[1:]
	p.Question, p.Confirm = verb+" "+object, verb+" "+object
	direct := slices.Contains([]string{"start", "stop", "restart"}, a.Operation)
	switch {
	case direct && others > 0:
		p.Question += ", and " + count(others, "other", "others") + " with it"
	case direct && len(touched) > 1:
		p.Question += ", with " + count(len(touched), "child", "children")
	case !direct && p.Stops > 0 && !(len(touched) == 1 && touched[a.Target]):
		p.Question += ", which stops " + count(p.Stops, "child", "children")
	}
	if p.Question += "?"; direct && len(touched) > 1 {
		p.Confirm = verb + " " + count(len(touched), "child", "children")
	}
}

func (p *Preview) effect() string {
	var parts []string
	for _, c := range []struct {
		n         int
		one, many string
	}{{p.Stops, "stops", "stop"}, {p.Starts, "starts", "start"}, {p.Waits, "has to wait", "have to wait"}} {
		if parts == nil {
			c.one, c.many = "child "+c.one, "children "+c.many
		}
		if c.n > 0 {
			parts = append(parts, count(c.n, c.one, c.many))
		}
	}
	switch {
	case parts == nil:
		return "No child stops or starts."
	case p.Partial:
		return fmt.Sprintf("At least %s.", strings.Join(parts, ", "))
	}
	return strings.Join(parts, ", ") + "."
}
