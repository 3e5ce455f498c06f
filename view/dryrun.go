package view

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/tree"
)

// MaxSteps is how many steps, and how many decisions, a Preview names.
const MaxSteps = 200

// Preview is what an action would do, assuming that every program stops and starts as ordered.
type Preview struct {
	Question string `json:"question" example:"Restart shop/store, and 11 others with it?"`
	Confirm  string `json:"confirm" doc:"Label of the button" example:"Restart 12 children"`
	Sentence string `json:"sentence" example:"12 children stop, 12 start."`
	Command  string `json:"command" example:"selfware-node restart shop/store --group"`
	Stops    int    `json:"stops" doc:"Children that would stop"`
	Starts   int    `json:"starts"`
	Waits    int    `json:"waits" doc:"Children that should run afterwards, and cannot"`
	Stays    int    `json:"stays,omitempty" doc:"Children that cannot move, and would keep running on a drained node"`
	Copies   int    `json:"copies,omitempty" doc:"Volumes that would be copied to another node"`
	Keeps    int    `json:"keeps,omitempty" doc:"Volumes that cannot move"`
	// Steps ends with the children that have to wait. If the list is too long, other steps are left out
	// first.
	Steps     []Step   `json:"steps" doc:"In order. A long list is cut short"`
	Decisions []string `json:"decisions" doc:"The decisions that would be made at once. A long list is cut short"`
	Partial   bool     `json:"partial,omitempty" doc:"The dry run stopped before the end, so more may happen"`
	// Risks is set by the API, not by DryRun.
	Risks []Risk `json:"risks,omitempty" doc:"What the action would lose or open. It then needs a confirmation"`
}

// Step is one thing that happens to a child or a volume.
type Step struct {
	Round int    `json:"round" doc:"From 1; steps of the same round do not wait for each other"`
	Does  string `json:"does" enum:"stop,start,wait,stay,copy,keep"`
	Path  string `json:"path" doc:"The child; for copy and keep, the volume"`
	Node  string `json:"node,omitempty"`
	Why   string `json:"why,omitempty" doc:"What it waits for, why it stays, or that it is an extra instance"`
}

// DryRun carries out an action on a copy of the state, at the cluster time now. It returns the same
// errors as the real action would. If only names a tree, the children of other trees are counted, but
// not named.
func DryRun(m *fsm.Machine, a Action, only string, now time.Duration) (Preview, error) {
	var cmd fsm.Command
	var names Names
	var err error
	m.View(func(v fsm.View) {
		names = NamesFor(v, only)
		if cmd, err = a.Command(v); err == nil && cmd.Needs().Level > v.Level() {
			err = fmt.Errorf("%w: the upgrade of the cluster must be finished first; see `selfware-node upgrade`", tree.ErrRefused)
		}
	})
	if err != nil {
		return Preview{}, err
	}
	cmd.By = "you"
	r, err := simulateCommand(m, cmd, now)
	if err != nil {
		return Preview{}, err
	}
	p := Preview{Command: a.CommandLine(), Decisions: []string{}, Partial: r.partial}
	for _, d := range r.decisions {
		if len(p.Decisions) < MaxSteps && isVisible(only, d.Path) {
			p.Decisions = append(p.Decisions, names.Text(d.InWords().Sentence))
		}
	}
	p.setCountsAndTexts(a, r.steps)
	if r.takesTurns && p.Stops > 1 {
		p.Sentence += " Instances take turns."
	}
	if p.Stays > 0 {
		ending := " running, unless you force the drain."
		if r.staysWithVolumes {
			ending = " running. Even a forced drain does not stop a child with volumes."
		}
		p.Sentence += " " + formatCount(p.Stays, "child cannot move and keeps", "children cannot move and keep") + ending
	}
	p.Sentence = strings.TrimSpace(p.Sentence + p.describeVolumes())
	p.setSteps(slices.DeleteFunc(r.steps, func(s step) bool { return !isVisible(only, s.Path) }), names)
	return p, nil
}

// isVisible reports whether a reader who is restricted to onlyTree may see a path. "" means all trees.
func isVisible(onlyTree, path string) bool { return onlyTree == "" || tree.TreeName(path) == onlyTree }

// setSteps fills p.Steps with the first steps, and numbers their rounds consecutively.
func (p *Preview) setSteps(steps []step, names Names) {
	p.Steps = []Step{}
	room, round, last := MaxSteps-min(p.Waits+p.Stays+p.Keeps, maxExplained), 0, -1
	for _, s := range steps {
		if len(p.Steps) == MaxSteps || len(p.Steps) >= room && s.Does != waits && s.Does != stays && s.Does != keeps {
			continue
		}
		if s.Round != last {
			round, last = round+1, s.Round
		}
		p.Steps = append(p.Steps, Step{Round: round, Does: s.Does, Path: s.Path, Node: names.Of(s.Node), Why: names.Text(s.Why)})
	}
}

// setCountsAndTexts counts the steps, and writes the texts of the confirmation dialog.
func (p *Preview) setCountsAndTexts(a Action, steps []step) {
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
	p.Sentence = p.describeEffect()
	verb, object := strings.TrimSuffix(a.Operation, "-node"), a.Target
	if of, ok := strings.CutPrefix(verb, fsm.VerbRollout); ok {
		verb, object = of, "the update of "+object
	}
	if verb == "revert" {
		verb = "roll back"
	}
	if a.Instances != "" {
		verb, object = a.describeNameChange()
	}
	if a.Version > 0 {
		object = a.Target + " to revision " + formatNumber(a.Version)
	}
	if verb == "scale" {
		object += " to " + formatNumber(a.Size)
	}
	if a.To != "" {
		object += " to " + a.To
	}
	verb = strings.ToUpper(verb[:1]) + verb[1:]
	p.Question, p.Confirm = verb+" "+object, verb+" "+object
	direct := slices.Contains([]string{"start", "stop", "restart"}, a.Operation)
	switch {
	case direct && others > 0:
		p.Question += ", and " + formatCount(others, "other", "others") + " with it"
	case direct && len(touched) > 1:
		p.Question += ", with " + formatCount(len(touched), "child", "children")
	case !direct && p.Stops > 0 && !(len(touched) == 1 && touched[a.Target]):
		p.Question += ", which stops " + formatCount(p.Stops, "child", "children")
	}
	p.Question += "?"
	if direct && len(touched) > 1 {
		p.Confirm = verb + " " + formatCount(len(touched), "child", "children")
	}
}

func (p *Preview) describeEffect() string {
	var parts []string
	for _, c := range []struct {
		n         int
		one, many string
	}{{p.Stops, "stops", "stop"}, {p.Starts, "starts", "start"}, {p.Waits, "has to wait", "have to wait"}} {
		if parts == nil {
			c.one, c.many = "child "+c.one, "children "+c.many
		}
		if c.n > 0 {
			parts = append(parts, formatCount(c.n, c.one, c.many))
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
