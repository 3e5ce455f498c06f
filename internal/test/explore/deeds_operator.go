package main

import (
	"fmt"
	"strings"

	"github.com/selfware/selfware/tree"
)

// ofOperator is what an operator may ask for.
var ofOperator = []deed{
	{"start", listVerb, doVerb(func(path string, _ int) tree.Input { return tree.Start{Path: path, By: "ann"} }), lineVerb("start")},
	{"stop", listVerb, doVerb(func(path string, _ int) tree.Input { return tree.Stop{Path: path, By: "ann"} }), lineVerb("stop")},
	{"restart", listVerb, doVerb(func(path string, _ int) tree.Input { return tree.Restart{Path: path, By: "ann"} }), lineVerb("restart")},
	{"restart-group", listGroup, doVerb(func(path string, _ int) tree.Input { return tree.Restart{Path: path, By: "ann", Group: true} }),
		func(w *world, m move) string { return "restart " + w.family()[m.who].path + " group" }},
	{"reset", listVerb, doVerb(func(path string, _ int) tree.Input { return tree.Reset{Path: path, By: "ann"} }), lineVerb("reset")},
	{"rollout", listRollout, doVerb(func(path string, arg int) tree.Input {
		return tree.Rollout{Path: path, Verb: rolloutVerbs[arg], By: "ann"}
	}), func(_ *world, m move) string { return string(rolloutVerbs[m.arg]) }},
	{"go on", listGoOn, func(w *world, _ move) error {
		return w.step(tree.Rollout{Path: w.family()[0].path, Verb: tree.RolloutResume, By: "ann"})
	}, func(*world, move) string { return "resume" }},
	{"rest", listRest, doRest, lineVerb("rest")},
	{"wake", listWake, doWake, lineWake},
	{"rest-node", listRepair, doRepair, func(_ *world, m move) string { return "rest-node " + hostNames[m.host] }},
	{"wake-node", listRepaired, doRepaired, func(w *world, m move) string { return "wake-node " + hostNames[m.host] + w.leaving() }},
	{"scale", listScale, doVerb(func(path string, arg int) tree.Input {
		return tree.Scale{Path: path, Size: arg, By: "ann"}
	}), func(w *world, m move) string { return fmt.Sprintf("scale %s %d", w.pool, m.arg) }},
	{"move", listMove, doVerb(func(path string, arg int) tree.Input {
		return tree.Move{Path: path, To: target(arg), By: "ann"}
	}), lineMove},
	{"drain", listDrain, doDrain, func(_ *world, m move) string { return "drain " + hostNames[m.host] }},
	{"undrain", listUndrain, doUndrain, func(_ *world, m move) string { return "# " + hostNames[m.host] + " takes children again" }},
	{"edit", listEdit, doEdit, lineEdit},
	{"delete", listDelete, doVerb(func(string, int) tree.Input { return tree.Delete{By: "ann"} }),
		func(*world, move) string { return "delete" }},
}

// always are those of them that no scope leaves out: they have a limit of their own, or end
// what an operator began.
var always = []string{"rest", "wake", "rest-node", "wake-node", "go on", "undrain"}

// listVerb: of each child, the root included.
func listVerb(w *world, emit func(who, host, arg int)) {
	if w.left.asks == 0 {
		return
	}
	for k := range w.family() {
		if w.family()[k].in {
			emit(k, 0, 0)
		}
	}
}

// listGroup: of each child with siblings that restart with it.
func listGroup(w *world, emit func(who, host, arg int)) {
	for k := range w.family() {
		if x := &w.family()[k]; w.left.asks > 0 && x.in && k > 0 && w.family()[x.parent].gated() && len(w.family()[x.parent].children) > 1 {
			emit(k, 0, 0)
		}
	}
}

// doVerb asks the tree; what it refuses has not happened.
func doVerb(input func(path string, arg int) tree.Input) func(w *world, m move) error {
	return func(w *world, m move) error {
		w.left.asks--
		return w.step(input(w.family()[m.who].path, m.arg))
	}
}

func lineVerb(verb string) func(w *world, m move) string {
	return func(w *world, m move) string { return verb + " " + w.family()[m.who].path + byAnn(verb) }
}

// byAnn makes a script's first start an operator's.
func byAnn(verb string) string {
	if verb == "start" {
		return " by=ann"
	}
	return ""
}

// listRest: a pause of a path. What is paused may be paused inside.
func listRest(w *world, emit func(who, host, arg int)) {
	for k := range w.family() {
		if w.left.pauses > 0 && w.family()[k].in && !w.paused(k) {
			emit(k, 0, 0)
		}
	}
}

func doRest(w *world, m move) error {
	w.left.pauses--
	return w.step(tree.Pause{Path: w.family()[m.who].path, By: "ann"})
}

// listWake: each pause may end at any time.
func listWake(w *world, emit func(who, host, arg int)) {
	for k := range w.family() {
		if w.rests[k] {
			emit(k, 0, 0)
		}
	}
}

func doWake(w *world, m move) error {
	return w.step(tree.Resume{Path: w.family()[m.who].path, By: "ann", Draining: w.draining()})
}

func lineWake(w *world, m move) string {
	return "wake " + w.family()[m.who].path + w.leaving()
}

// leaving names, in a script, the nodes that are being drained.
func (w *world) leaving() string {
	if nodes := w.draining(); len(nodes) > 0 {
		return " draining=(" + strings.Join(nodes, ",") + ")"
	}
	return ""
}

// listRepair: a node is paused, whether it is there or not.
func listRepair(w *world, emit func(who, host, arg int)) {
	for h := range w.scope.hosts {
		if w.left.repairs > 0 && !w.hosts[h].resting {
			emit(0, h, 0)
		}
	}
}

func doRepair(w *world, m move) error {
	w.left.repairs--
	w.hosts[m.host].resting = true
	w.tellNodes()
	return w.step(tree.PauseNode{Node: hostNames[m.host], By: "ann"})
}

func listRepaired(w *world, emit func(who, host, arg int)) {
	for h := range w.scope.hosts {
		if w.hosts[h].resting {
			emit(0, h, 0)
		}
	}
}

func doRepaired(w *world, m move) error {
	w.hosts[m.host].resting = false
	w.tellNodes()
	return w.step(tree.ResumeNode{Node: hostNames[m.host], By: "ann", Draining: w.draining()})
}

// draining are the nodes that are being drained.
func (w *world) draining() (nodes []string) {
	for h := range w.scope.hosts {
		if w.hosts[h].draining {
			nodes = append(nodes, hostNames[h])
		}
	}
	return nodes
}

var rolloutVerbs = []tree.RolloutVerb{tree.RolloutPause, tree.RolloutRevert}

// listRollout: a word about the rollout under way.
func listRollout(w *world, emit func(who, host, arg int)) {
	if w.left.asks > 0 && w.st.Rollout != nil {
		for arg := range rolloutVerbs {
			emit(0, 0, arg)
		}
	}
}

// listScale: to any other number of instances.
func listScale(w *world, emit func(who, host, arg int)) {
	p := w.spec().Pool(w.pool)
	for size := 0; w.left.asks > 0 && p != nil && size <= p.Max; size++ {
		if size != w.shapes[w.variant].size {
			emit(w.by[w.pool], 0, size)
		}
	}
}

// listGoOn: a rollout that is halted may go on at any time.
func listGoOn(w *world, emit func(who, host, arg int)) {
	if r := w.st.Rollout; r != nil && r.Phase == tree.RolloutHalted {
		emit(0, 0, 0)
	}
}

// target is the node that a move names: none, or one by number from 1.
func target(arg int) string {
	if arg == 0 {
		return ""
	}
	return hostNames[arg-1]
}

func listMove(w *world, emit func(who, host, arg int)) {
	if w.left.asks == 0 || w.scope.hosts == 1 {
		return
	}
	for k := range w.family() {
		if x := &w.family()[k]; x.in && x.worker {
			for arg := range w.scope.hosts + 1 {
				emit(k, 0, arg)
			}
		}
	}
}

func lineMove(w *world, m move) string {
	line := "move " + w.family()[m.who].path
	if m.arg > 0 {
		line += " to=" + target(m.arg)
	}
	return line
}

func listDrain(w *world, emit func(who, host, arg int)) {
	for h := range w.scope.hosts {
		if w.left.asks > 0 && w.scope.hosts > 1 && !w.hosts[h].draining {
			emit(0, h, 0)
		}
	}
}

func doDrain(w *world, m move) error {
	w.left.asks--
	w.hosts[m.host].draining = true
	w.tellNodes()
	return w.step(tree.Drain{Node: hostNames[m.host]})
}

func listUndrain(w *world, emit func(who, host, arg int)) {
	for h := range w.scope.hosts {
		if w.hosts[h].draining {
			emit(0, h, 0)
		}
	}
}

func doUndrain(w *world, m move) error {
	w.hosts[m.host].draining = false
	w.tellNodes()
	return nil
}

// listEdit: to another of the scope's specs.
func listEdit(w *world, emit func(who, host, arg int)) {
	for v := range w.specs {
		if w.left.asks > 0 && v != w.shapes[w.variant].spec {
			emit(0, 0, v)
		}
	}
}

func doEdit(w *world, m move) error {
	w.left.asks--
	return w.step(tree.Edit{Spec: w.specs[m.arg], By: "ann", Members: w.members(w.eligible)})
}

func lineEdit(w *world, m move) string {
	return "\nedit\n" + strings.TrimRight(render(&w.specs[m.arg]), "\n") + "\n----\n"
}

func listDelete(w *world, emit func(who, host, arg int)) {
	if w.left.asks > 0 && !w.st.Deleting {
		emit(0, 0, 0)
	}
}
