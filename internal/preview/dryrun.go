package preview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// DryRun carries out an action on a copy of the state, at the cluster time now. It returns the same
// errors as the real action would. If only names a tree, the children of other trees are counted, but
// not named.
func DryRun(m *fsm.Machine, a view.Action, only string, now time.Duration) (view.Preview, error) {
	var cmd fsm.Command
	var names naming.Names
	var err error
	m.View(func(v fsm.View) {
		names = naming.NamesFor(v, only)
		cmd, err = Command(v, a)
		if err == nil && a.OnNode() {
			_, err = v.Node(a.Target)
		}
		if err == nil && cmd.Needs().Level > v.Level() {
			err = fmt.Errorf("%w: the upgrade of the cluster must be finished first; see `selfware-node upgrade`", tree.ErrRefused)
		}
	})
	if err != nil {
		return view.Preview{}, err
	}
	cmd.By = "you"
	r, err := simulateCommand(m, cmd, now)
	if err != nil {
		return view.Preview{}, err
	}
	p := view.Preview{Command: a.CommandLine(), Decisions: []string{}, Partial: r.partial}
	for _, d := range r.decisions {
		if len(p.Decisions) < view.MaxSteps && naming.IsVisible(only, d.Path) {
			p.Decisions = append(p.Decisions, names.Text(d.InWords().Sentence))
		}
	}
	setCountsAndTexts(&p, a, r.steps)
	if r.takesTurns && p.Stops > 1 {
		p.Sentence += " Instances take turns."
	}
	if p.Stays > 0 {
		ending := " running, unless you force the drain."
		if r.staysWithVolumes {
			ending = " running. Even a forced drain does not stop a child with volumes."
		}
		p.Sentence += " " + textutil.LargeCount(p.Stays, "child cannot move and keeps", "children cannot move and keep") + ending
	}
	p.Sentence = strings.TrimSpace(p.Sentence + describeVolumes(&p))
	setSteps(&p, slices.DeleteFunc(r.steps, func(s step) bool { return !naming.IsVisible(only, s.Path) }), names)
	return p, nil
}

// setSteps fills p.Steps with the first steps, and numbers their rounds consecutively.
func setSteps(p *view.Preview, steps []step, names naming.Names) {
	p.Steps = []view.Step{}
	room, round, last := view.MaxSteps-min(p.Waits+p.Stays+p.Keeps, maxExplained), 0, -1
	for _, s := range steps {
		if len(p.Steps) == view.MaxSteps || len(p.Steps) >= room && s.Does != waits && s.Does != stays && s.Does != keeps {
			continue
		}
		if s.Round != last {
			round, last = round+1, s.Round
		}
		p.Steps = append(p.Steps, view.Step{Round: round, Does: s.Does, Path: s.Path, Node: names.Of(s.Node), Why: names.Text(s.Why)})
	}
}

// setCountsAndTexts counts the steps, and writes the texts of the confirmation dialog.
func setCountsAndTexts(p *view.Preview, a view.Action, steps []step) {
	counts, touched, others := map[string]int{}, map[string]bool{}, 0
	for _, s := range steps {
		if s.Why == extraInstance {
			continue
		}
		counts[s.Does]++
		if s.Does == copies || s.Does == keeps {
			continue
		}
		if !touched[s.Path] && !paths.IsWithin(s.Path, a.Target) {
			others++
		}
		touched[s.Path] = true
	}
	p.Stops, p.Starts, p.Waits, p.Stays = counts[stops], counts[starts], counts[waits], counts[stays]
	p.Copies, p.Keeps = counts[copies], counts[keeps]
	p.Sentence = describeEffect(p)
	verb, object := strings.TrimSuffix(a.Operation, "-node"), a.Target
	if of, ok := strings.CutPrefix(verb, fsm.VerbRollout); ok {
		verb, object = of, "the update of "+object
	}
	if verb == "revert" {
		verb = "roll back"
	}
	if a.Instances != "" {
		verb, object = describeNameChange(a)
	}
	if a.Version > 0 {
		object = a.Target + " to revision " + textutil.Number(a.Version)
	}
	if verb == "scale" {
		object += " to " + textutil.Number(a.Size)
	}
	if a.To != "" {
		object += " to " + a.To
	}
	verb = strings.ToUpper(verb[:1]) + verb[1:]
	p.Question, p.Confirm = verb+" "+object, verb+" "+object
	direct := slices.Contains([]string{"start", "stop", "restart"}, a.Operation)
	switch {
	case direct && others > 0:
		p.Question += ", and " + textutil.LargeCount(others, "other", "others") + " with it"
	case direct && len(touched) > 1:
		p.Question += ", with " + textutil.LargeCount(len(touched), "child", "children")
	case !direct && p.Stops > 0 && !(len(touched) == 1 && touched[a.Target]):
		p.Question += ", which stops " + textutil.LargeCount(p.Stops, "child", "children")
	}
	p.Question += "?"
	if direct && len(touched) > 1 {
		p.Confirm = verb + " " + textutil.LargeCount(len(touched), "child", "children")
	}
}

func describeEffect(p *view.Preview) string {
	var parts []string
	for _, c := range []struct {
		n         int
		one, many string
	}{{p.Stops, "stops", "stop"}, {p.Starts, "starts", "start"}, {p.Waits, "has to wait", "have to wait"}} {
		if parts == nil {
			c.one, c.many = "child "+c.one, "children "+c.many
		}
		if c.n > 0 {
			parts = append(parts, textutil.LargeCount(c.n, c.one, c.many))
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
