package fsm

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// TagNone is the tag for a tree that does not exist.
const TagNone = "none"

// Tag returns a tag of a spec. Specs with the same tag are equal.
func Tag(spec tree.Spec) string {
	data, err := encMode.Marshal(spec)
	if err != nil {
		panic(err) // it came from an entry, or from a file that fits into one
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:16])
}

// expect refuses a request if somebody has changed the tree since the author of the request
// looked at it (compare-and-set).
func (s *state) expect(name, tag string) error {
	now := TagNone
	if t := s.trees[name]; tag != "" && t != nil {
		now = Tag(t.Spec())
	}
	switch {
	case tag == "" || tag == now:
		return nil
	case now == TagNone:
		return message.Refuse(ErrChanged, "tree.changed.none", outside(name))
	case tag == TagNone:
		return message.Refuse(ErrChanged, "tree.changed.there", outside(name), text(now))
	}
	return message.Refuse(ErrChanged, "tree.changed", outside(name), text(now), outside(tag))
}

// applyTree makes a tree, or edits the one with this name.
func (s *state) applyTree(c *Command) Result {
	spec, by := c.Tree, c.By
	if err := s.expect(spec.Name, c.If); err != nil {
		return Result{Err: err}
	}
	members := s.membersFor(spec)
	if err := s.refuseSize(specs{spec.Name: spec}); err != nil {
		return Result{Err: err}
	}
	if err := s.refuseCycle(spec, nil); err != nil {
		return Result{Err: err}
	}
	if err := s.refusePorts(spec, nil); err != nil {
		return Result{Err: err}
	}
	if err := s.refuseSecrets(spec); err != nil {
		return Result{Err: err}
	}
	if t := s.trees[spec.Name]; t != nil {
		return s.editTree(t, tree.Edit{Spec: *spec, By: by, Members: members})
	}
	return s.newTree(spec, by, members)
}

// specs are those that one command applies, by the name of the tree.
type specs map[string]*tree.Spec

// membersFor returns what a tree must know of the nodes.
func (s *state) membersFor(spec *tree.Spec) []tree.Member {
	if spec.EachNode() {
		return s.members()
	}
	return nil
}

// refuseSize refuses specs with which there would be too many children.
func (s *state) refuseSize(next specs) error {
	n := s.others(next)
	for _, spec := range next { // order-free: a sum
		n += spec.SizeOn(len(s.membersFor(spec)))
	}
	if n > MaxLives {
		return refuse("cluster.children", num(n), num(MaxLives))
	}
	return nil
}

func (s *state) editTree(t *supervisor.Tree, edit tree.Edit) Result {
	after := t.Spec().After
	ds, err := s.step(t, edit)
	if err == nil && !slices.Equal(after, edit.Spec.After) {
		s.rebuildGraph()
	}
	if err == nil {
		s.tryAnew(t, edit.Spec.Name)
		s.recordTree("tree.applied", edit.Spec.Name, edit.By)
	}
	return Result{Err: err, Decisions: ds}
}

func (s *state) newTree(spec *tree.Spec, by string, members []tree.Member) Result {
	if len(s.trees) >= MaxTrees {
		return Result{Err: refuse("cluster.trees", num(MaxTrees))}
	}
	t, err := supervisor.NewTreeIn(*spec, members, secretsOf(s.secrets, spec.Name))
	if err != nil {
		return Result{Err: refuse("spec", message.Of(err))}
	}
	s.trees[spec.Name] = t
	if len(spec.After) > 0 {
		s.rebuildGraph()
	}
	s.tryAnew(t, spec.Name)
	s.recordTree("tree.new", spec.Name, by)
	ds, err := s.step(t, tree.Start{Path: spec.Name})
	return Result{Err: err, Decisions: ds}
}

func unknownTree(name string) error {
	return message.Refuse(ErrUnknownTree, "tree.unknown", outside(name))
}

// others counts the children of all trees, except for those that the new specs replace.
func (s *state) others(next specs) (n int) {
	for _, t := range s.trees { // order-free: a sum
		_, leaving := t.Size()
		if n += leaving; next[t.Name()] == nil {
			n += t.Most()
		}
	}
	return n
}

func (s *state) deleteTree(c *Command) Result {
	t := s.trees[c.Name]
	if t == nil {
		return Result{Err: unknownTree(c.Name)}
	}
	if err := s.expect(c.Name, c.If); err != nil {
		return Result{Err: err}
	}
	ds, err := s.step(t, tree.Delete{By: c.By})
	return Result{Err: err, Decisions: ds}
}

func (s *state) verb(v *Verb, by string) Result {
	t := s.trees[tree.TreeName(v.Path)]
	if t == nil {
		return Result{Err: unknownTree(tree.TreeName(v.Path))}
	}
	if v.Version > 0 {
		return s.revertTo(t, v, by)
	}
	in, err := s.input(v, by)
	if err != nil {
		return Result{Err: err}
	}
	if v.Verb != VerbAdvance {
		s.tryAnew(t, v.Path)
	}
	ds, err := s.step(t, in)
	return Result{Err: err, Decisions: ds}
}

// revertTo applies a former spec of a tree again.
func (s *state) revertTo(t *supervisor.Tree, v *Verb, by string) Result {
	if v.Verb != VerbRollout+string(tree.RolloutRevert) {
		return Result{Err: refuse("verb", outside(v.Verb))}
	}
	var kept []string
	for _, old := range t.Versions() {
		if old.Number == v.Version {
			return s.applyTree(&Command{Tree: &old.Spec, By: fmt.Sprintf("%s (version %d again)", by, old.Number)})
		}
		kept = append(kept, strconv.Itoa(old.Number))
	}
	return Result{Err: refuse("version.unknown", num(v.Version), text(t.Name()), num(t.Version()), text(strings.Join(kept, ", ")))}
}

// Commands about the rollout of a tree. VerbAdvance is the leader's. VerbRollout begins those of
// an operator; a tree.RolloutVerb follows.
const (
	VerbAdvance = "advance"
	VerbRollout = "rollout-"
)

// scale changes the size of a pool. It need not check the limit of lives: when the tree was
// applied, the pool counted with its Max.
func (s *state) scale(in *Scale, by string) Result {
	t := s.trees[tree.TreeName(in.Path)]
	if t == nil {
		return Result{Err: unknownTree(tree.TreeName(in.Path))}
	}
	ds, err := s.step(t, tree.Scale{Path: in.Path, Size: in.Size, By: by})
	return Result{Err: err, Decisions: ds}
}

func (s *state) input(v *Verb, by string) (tree.Input, error) {
	switch v.Verb {
	case "start":
		return tree.Start{Path: v.Path, By: by}, nil
	case "stop":
		return tree.Stop{Path: v.Path, By: by}, nil
	case "restart":
		return tree.Restart{Path: v.Path, By: by, Group: v.Group}, nil
	case "move":
		return s.move(v, by)
	case "pause":
		return tree.Pause{Path: v.Path, By: by, Why: v.Why}, nil
	case "resume":
		return tree.Resume{Path: v.Path, By: by, Why: v.Why, Draining: s.draining()}, nil
	case "reset":
		return tree.Reset{Path: v.Path, By: by, Why: v.Why}, nil
	case VerbAdvance:
		return tree.Advance{}, nil
	}
	if word, ok := strings.CutPrefix(v.Verb, VerbRollout); ok {
		return tree.Rollout{Path: v.Path, Verb: tree.RolloutVerb(word), By: by}, nil
	}
	return nil, refuse("verb", outside(v.Verb))
}

func (s *state) move(v *Verb, by string) (tree.Input, error) {
	if v.To == "" {
		return tree.Move{Path: v.Path, By: by, Group: v.Group}, nil
	}
	n, err := s.findNode(v.To)
	switch {
	case err != nil:
		return nil, err
	case n.State != NodeAlive:
		return nil, refuse("move.down", outside(n.Name), text(n.State))
	case n.Draining:
		return nil, refuse("move.draining", outside(n.Name))
	case n.Stopping:
		return nil, refuse("move.stopping", outside(n.Name))
	case n.Paused != nil:
		return nil, refuse("move.paused", outside(n.Name))
	}
	return tree.Move{Path: v.Path, To: n.ID, By: by, Group: v.Group}, nil
}

// draining returns the ids of the nodes that are being drained, or stop.
func (s *state) draining() (ids []string) {
	for _, id := range s.nodeIDs() {
		if n := s.nodes[id]; n.Draining || n.Stopping {
			ids = append(ids, id)
		}
	}
	return ids
}
