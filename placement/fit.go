package placement

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/tree"
)

// filter returns the nodes that fit, and the refusals of the others. The slice of nodes is reused
// by the next call.
func (p *planner) filter(req tree.Request) ([]int, []Refusal) {
	q := query{
		Request: req,
		rules:   p.apart.rulesFor(req),
		only:    -1,
		ports:   p.ports,
		terse:   p.terse,
	}
	if req.Kin != "" && req.Placement.Instances == tree.ApartStrictly {
		q.others = p.others(req)
	}
	if req.Only != "" {
		q.only = p.find(req.Only)
	}
	p.fit = p.fit[:0]
	var refusals []Refusal
	g := p.groupOf(&q)
	if g.fitting == 0 && p.terse {
		return nil, nil
	}
	for i, reason := range g.reasons {
		if reason == "" {
			p.fit = append(p.fit, i)
		} else if !p.terse {
			refusals = append(refusals, Refusal{Node: p.nodes[i].Name, Reason: reason})
		}
	}
	return p.fit, refusals
}

// find returns the index of the node with this id, or else with this name; -1 if there is none.
func (p *planner) find(node string) int {
	if i, ok := p.index[node]; ok {
		return i
	}
	return slices.IndexFunc(p.nodes, func(n Node) bool { return n.Name == node })
}

// dropAvoided leaves out the nodes in Avoid if another one fits, and returns refusals for them.
// avoided reports whether only such nodes fit.
func (p *planner) dropAvoided(req tree.Request, fit []int) (left []int, avoided bool, refused []Refusal) {
	if len(req.Avoid) == 0 || req.Only != "" || len(fit) == 0 {
		return fit, false, nil
	}
	isAvoided := func(i int) bool { return slices.Contains(req.Avoid, p.nodes[i].ID) }
	others := 0
	for _, i := range fit {
		if !isAvoided(i) {
			others++
		}
	}
	if others == 0 {
		return fit, true, nil
	}
	left = fit[:0]
	for _, i := range fit {
		if isAvoided(i) {
			refused = append(refused, Refusal{Node: p.nodes[i].Name, Reason: "the child is to avoid it, and another node fits"})
		} else {
			left = append(left, i)
		}
	}
	return left, false, refused
}

// dropDegraded leaves out degraded nodes if another one fits that is not degraded. It keeps a
// node that an operator named, that the child prefers, or where it ran last.
func (p *planner) dropDegraded(req tree.Request, fit []int) (left []int, refused []Refusal) {
	degraded := func(i int) bool { return p.nodes[i].Degraded != "" }
	if req.Only != "" || !slices.ContainsFunc(fit, degraded) {
		return fit, nil
	}
	wanted := func(i int) bool {
		n := &p.nodes[i]
		return n.ID == req.Last || slices.Contains(req.Placement.Nodes, n.ID) || slices.Contains(req.Placement.Nodes, n.Name)
	}
	if !slices.ContainsFunc(fit, func(i int) bool { return !degraded(i) }) {
		return fit, nil
	}
	for _, i := range fit {
		if degraded(i) && !wanted(i) {
			refused = append(refused, Refusal{Node: p.nodes[i].Name, Reason: "is degraded (" + p.nodes[i].Degraded + "), and another node fits"})
		} else {
			left = append(left, i)
		}
	}
	return left, refused
}

// dropOpenCircuits leaves out the nodes whose circuit refuses children if another one fits, and
// returns refusals for them. If there is no other, it keeps the least bad ones, and open is true.
func (p *planner) dropOpenCircuits(req tree.Request, fit []int) (left []int, open bool, refused []Refusal) {
	if req.Only != "" || !slices.ContainsFunc(fit, func(i int) bool { return p.nodes[i].Circuit.refuses() }) {
		return fit, false, nil
	}
	keep := func(i int) bool { return !p.nodes[i].Circuit.refuses() }
	if open = !slices.ContainsFunc(fit, keep); open {
		least := p.nodes[slices.MinFunc(fit, func(a, b int) int {
			return cmp.Compare(p.nodes[a].Circuit.Since, p.nodes[b].Circuit.Since)
		})].Circuit.Since
		keep = func(i int) bool { return p.nodes[i].Circuit.Since == least }
	}
	left = fit[:0]
	for _, i := range fit {
		if keep(i) {
			left = append(left, i)
			continue
		}
		reason := p.nodes[i].Circuit.Why
		if open {
			reason += ", and another is less bad"
		}
		refused = append(refused, Refusal{Node: p.nodes[i].Name, Reason: reason})
	}
	return left, open, refused
}

// query is a request, with everything that is the same for all nodes.
type query struct {
	tree.Request
	needs []string // keys of Needs, sorted
	rules []apartRule
	ports listeners
	terse bool // the frequent reasons are not put into words
	only  int  // index of the Only node; -1 if Only is not set, or there is no such node
	// others counts the instances on a node that this one must not share it with; nil if it may.
	others func(node int) int
}

// unsaid stands for a reason that nobody reads.
const unsaid = "does not fit"

// refuse says why node i does not fit; "" if it does.
func (q *query) refuse(i int, n *Node) string {
	switch {
	case q.Home != "" && i != q.only && q.Stays:
		return "it has run on another node, and has move_after: never"
	case q.Home != "" && i != q.only:
		return "this instance belongs to another node"
	case q.Only != "" && i != q.only:
		return "not the node that was asked for (" + q.Only + ")"
	case !n.Eligible && n.Why == "":
		return "not eligible"
	case !n.Eligible:
		return n.Why
	}
	if reason := q.refuseLabels(n); reason != "" {
		return reason
	}
	if reason := cmp.Or(q.refuseFunc(n), q.refusePorts(n)); reason != "" {
		return reason
	}
	if why, lacks := n.Lacks[q.Starts]; lacks {
		return why
	}
	if reason := q.refuseRoom(n); reason != "" {
		return reason
	}
	for _, r := range q.rules {
		if reason := r.refuse(i, q.Path); reason != "" {
			return reason
		}
	}
	if q.others != nil && q.others(i) > 0 {
		return "has an instance of " + q.Kin + ", and each must be on a node of its own"
	}
	return ""
}

func (q *query) refuseRoom(n *Node) string {
	cpu, memory := asked(q.Placement.CPU), asked(q.Placement.Memory)
	switch full, hasCPU := n.Used.Children >= MaxChildren, fits(cpu, n.CPU, n.Used.CPU); {
	case !full && hasCPU && fits(memory, n.Memory, n.Used.Memory):
		return ""
	case q.terse:
		return unsaid
	case full:
		return fmt.Sprintf("has %d children, the limit of a node", n.Used.Children)
	case !hasCPU:
		return "asks " + cores(cpu) + ", " + thousandths(free(n.CPU, n.Used.CPU)) + " of " + thousandths(n.CPU) + " are free"
	}
	return "asks " + bytesUp(memory) + " memory, " + bytesDown(free(n.Memory, n.Used.Memory)) + " of " + bytesDown(n.Memory) + " are free"
}

func (q *query) refuseLabels(n *Node) string {
	for _, key := range q.needs {
		want := q.Placement.Needs[key]
		have, ok := n.Labels[key]
		switch {
		case q.terse && (!ok || have != want):
			return unsaid
		case !ok:
			return "needs " + key + "=" + want + ", the node has no label " + key
		case have != want:
			return "needs " + key + "=" + want + ", the node has " + key + "=" + have
		}
	}
	return ""
}

// refuseFunc keeps functions off nodes that have not registered them, and processes off nodes
// that are embedded in a program, which run functions only.
func (q *query) refuseFunc(n *Node) string {
	switch {
	case q.Func != "" && n.Labels[tree.FuncLabel(q.Func)] == "":
		return "has not registered " + q.Func
	case q.Func == "" && n.Labels[tree.EmbeddedLabel] != "":
		return "is embedded in a program, and runs functions only"
	}
	return ""
}

// unregistered reports whether the request is for a function that no node has registered.
func (p *planner) unregistered(req tree.Request) bool {
	return req.Func != "" && !slices.ContainsFunc(p.nodes, func(n Node) bool {
		return n.Labels[tree.FuncLabel(req.Func)] != ""
	})
}

// fits reports whether there is enough room. A capacity of 0 means no limit.
func fits(ask, capacity, used int64) bool {
	return ask == 0 || capacity <= 0 || ask <= free(capacity, used)
}

// free returns the unused part of a capacity, never less than 0.
func free(capacity, used int64) int64 { return max(capacity-max(used, 0), 0) }

// shownRefusals is how many refusals a sentence names.
const shownRefusals = 3

// noneFits explains why there is no node for a child.
func (p *planner) noneFits(req tree.Request, refusals []Refusal) string {
	if req.Home != "" {
		i := p.find(req.Home)
		if i < 0 {
			return "its node " + req.Home + " is not there"
		}
		return "it waits for its node " + p.nodes[i].Name + ": " + refusals[i].Reason
	}
	if req.Only != "" {
		i := p.find(req.Only)
		if i < 0 {
			return "there is no node " + req.Only + ", which was asked for"
		}
		// All nodes were refused, so refusals and nodes have the same indexes.
		return "node " + p.nodes[i].Name + ", which was asked for, does not fit: " + refusals[i].Reason
	}
	if p.unregistered(req) {
		return "no node has registered " + req.Func
	}
	var parts []string
	for _, r := range refusals[:min(len(refusals), shownRefusals)] {
		parts = append(parts, r.Node+": "+r.Reason)
	}
	if more := len(refusals) - shownRefusals; more > 0 {
		parts = append(parts, strconv.Itoa(more)+" more")
	}
	return fmt.Sprintf("none of %s fits (%s)", count(len(p.nodes), "node"), strings.Join(parts, "; "))
}

// cores formats thousandths of a core: "2 cores", "1 core", "0.25 cores".
func cores(milli int64) string {
	if milli == 1000 {
		return "1 core"
	}
	return thousandths(milli) + " cores"
}

// thousandths formats a number of thousandths without trailing zeros: 500 is "0.5".
func thousandths(v int64) string {
	s := strconv.FormatInt(v/1000, 10)
	if v%1000 == 0 {
		return s
	}
	return s + strings.TrimRight(fmt.Sprintf(".%03d", v%1000), "0")
}

// bytesUp and bytesDown format a size in the largest unit that it fills, with up to three
// decimals: "512 MiB", "1.5 GiB". What is asked for is rounded up and what is there is rounded
// down. So a refusal never shows two equal sizes.
func bytesUp(v int64) string   { return bytes(v, true) }
func bytesDown(v int64) string { return bytes(v, false) }

func bytes(v int64, up bool) string {
	for k, unit := range []string{"TiB", "GiB", "MiB", "KiB"} {
		size := int64(1) << (10 * (4 - k))
		if v < size {
			continue
		}
		rest := v % size * 1000
		milli := v/size*1000 + rest/size
		if up && rest%size > 0 {
			milli++
		}
		return thousandths(milli) + " " + unit
	}
	return strconv.FormatInt(v, 10) + " B"
}

// count formats a number with its noun.
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return strconv.Itoa(n) + " " + noun + "s"
}
