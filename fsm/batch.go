package fsm

import (
	"fmt"
	"maps"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file changes several trees with one command: all of them, or none. First every part is
// checked against what the others leave; after that, none can fail.

// NeedsLevel implements Leveled.
func (t Type) NeedsLevel() Need {
	switch t {
	case TypeBatch:
		return Need{What: "a change of several trees at once", Level: 1}
	case TypeEvict:
		return Need{What: "a move of children whose node has other labels", Level: 1}
	case TypeForget:
		return Need{What: "forgetting a node", Level: 1}
	case TypeNodeStops:
		return Need{What: "children that leave a node while it stops", Level: 1}
	case TypeJobTick, TypeRunJob:
		return Need{What: "a job", Level: 1}
	case TypeAccess:
		return Need{What: "access for people and programs", Level: 1}
	case TypeNotify:
		return Need{What: "notify", Level: 1}
	case TypeKeys, TypeSecret:
		return Need{What: "secrets and keys in the cluster", Level: 1}
	}
	return Need{}
}

// knownBatch refuses a batch with anything else than applies and deletes.
func (c *Command) knownBatch() error {
	for i := range c.Batch {
		one := &c.Batch[i]
		if one.Type != TypeApplyTree && one.Type != TypeDeleteTree {
			return fmt.Errorf("cannot apply a command of type %d in a batch; run a newer selfware-node", one.Type)
		}
		if err := one.known(); err != nil {
			return err
		}
	}
	return nil
}

func (s *state) batch(c *Command) Result {
	next, err := s.expectAll(c.Batch)
	if err == nil {
		err = s.refuseAll(c.Batch, next)
	}
	if err != nil {
		return Result{Err: err}
	}
	var all Result
	for i := range c.Batch {
		res := s.part(&c.Batch[i], c.By)
		all.Decisions = append(all.Decisions, res.Decisions...)
		if res.Err != nil && all.Err == nil {
			all.Err = res.Err
		}
	}
	return all
}

// part carries out one part of a batch.
func (s *state) part(c *Command, by string) Result {
	if c.Type == TypeDeleteTree {
		ds, err := s.step(s.trees[c.Name], tree.Delete{By: by})
		return Result{Err: err, Decisions: ds}
	}
	members := s.membersFor(c.Tree)
	if t := s.trees[c.Tree.Name]; t != nil {
		return s.editTree(t, tree.Edit{Spec: *c.Tree, By: by, Members: members})
	}
	return s.newTree(c.Tree, by, members)
}

// expectAll checks that each tree is there once and as its part of the batch expects, and returns
// the new specs.
func (s *state) expectAll(batch []Command) (specs, error) {
	next, seen := make(specs), make(map[string]bool)
	for i := range batch {
		c := &batch[i]
		name := c.Name
		if c.Type == TypeApplyTree {
			name = c.Tree.Name
			next[name] = c.Tree
		} else if s.trees[name] == nil {
			return nil, unknownTree(name)
		}
		if seen[name] {
			return nil, refuse("tree.twice", outside(name))
		}
		seen[name] = true
		if err := s.expect(name, c.If); err != nil {
			return nil, err
		}
	}
	return next, nil
}

// Refusal returns the error that an apply of a tree would get, whoever asks for it; nil if there is
// none. others are the trees that are applied with it, by name.
func (v View) Refusal(spec *tree.Spec, others map[string]*tree.Spec) error {
	one := []Command{{Type: TypeApplyTree, Tree: spec}}
	if need := one[0].Needs(); need.Level > v.s.level {
		return refuse("level.needs", text(need.What), num(need.Level), num(v.s.level))
	}
	next := specs{spec.Name: spec}
	maps.Copy(next, others)
	return v.s.refuseAll(one, next)
}

// refuseAll refuses specs that cannot all be applied.
func (s *state) refuseAll(batch []Command, next specs) error {
	if err := s.refuseSize(next); err != nil {
		return err
	}
	trees := len(s.trees)
	for i := range batch {
		spec := batch[i].Tree
		if spec == nil {
			continue
		}
		if err := s.refuseCycle(spec, next); err != nil {
			return err
		}
		if err := s.refusePorts(spec, next); err != nil {
			return err
		}
		if err := s.refuseSecrets(spec); err != nil {
			return err
		}
		t := s.trees[spec.Name]
		if t != nil {
			if err := t.CanEdit(tree.Edit{Spec: *spec, Members: s.membersFor(spec)}, s.level); err != nil {
				return err
			}
			continue
		}
		if trees++; trees > MaxTrees {
			return refuse("cluster.trees", num(MaxTrees))
		}
		if _, err := supervisor.NewTreeOn(*spec, s.membersFor(spec)); err != nil {
			return refuse("spec", message.Of(err))
		}
	}
	return nil
}
