package fsm

import (
	"fmt"
	"maps"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file changes several trees with one command, atomically. Every part of the batch is first checked
// against the state that the other parts will leave. After these checks, no part can fail.

// validateBatch returns an error if the batch contains anything but well-formed applies and deletes.
func (c *Command) validateBatch() error {
	for i := range c.Batch {
		one := &c.Batch[i]
		if one.Type != TypeApplyTree && one.Type != TypeDeleteTree {
			return fmt.Errorf("cannot apply a command of type %d in a batch; run a newer selfware-node", one.Type)
		}
		if err := one.validate(); err != nil {
			return err
		}
	}
	return nil
}

func (s *state) applyBatch(c *Command) Result {
	next, err := s.checkBatchConditions(c.Batch)
	if err == nil {
		err = s.checkBatchSpecs(c.Batch, next)
	}
	if err != nil {
		return Result{Err: err}
	}
	var all Result
	for i := range c.Batch {
		res := s.applyBatchPart(&c.Batch[i], c)
		all.Decisions = append(all.Decisions, res.Decisions...)
		if res.Err != nil && all.Err == nil {
			all.Err = res.Err
		}
	}
	return all
}

func (s *state) applyBatchPart(c, batch *Command) Result {
	if c.Type == TypeDeleteTree {
		ds, err := s.stepTree(s.trees[c.Name], tree.Delete{By: batch.By})
		return Result{Err: err, Decisions: ds}
	}
	return s.createOrEditTree(tree.Edit{Spec: *c.Tree, By: batch.By, Message: batch.Message, Baseline: site.FindBaseline(batch.Baselines, c.Tree.Name)})
}

// checkBatchConditions checks that the batch names each tree only once, and that each tree is in the
// state that its command expects. It returns the new specs.
func (s *state) checkBatchConditions(batch []Command) (specsByName, error) {
	next, seen := make(specsByName), make(map[string]bool)
	for i := range batch {
		c := &batch[i]
		name := c.Name
		if c.Type == TypeApplyTree {
			name = c.Tree.Name
			next[name] = c.Tree
			if err := (View{s: s}).CheckEncryptedExist(c.Tree); err != nil {
				return nil, err
			}
		} else if s.trees[name] == nil {
			return nil, unknownTreeError(name)
		}
		if seen[name] {
			return nil, refusalError("tree.twice", plainText(name))
		}
		seen[name] = true
		if err := s.checkTreeTag(name, c.If); err != nil {
			return nil, err
		}
	}
	return next, nil
}

// Refusal returns the error that applying spec would get, whoever asks for it, or nil. others holds the
// specs that are applied together with spec, by tree name.
func (v View) Refusal(spec *tree.Spec, others map[string]*tree.Spec) error {
	one := []Command{{Type: TypeApplyTree, Tree: spec}}
	if err := v.s.checkNeeds(&one[0]); err != nil {
		return err
	}
	next := specsByName{spec.Name: spec}
	maps.Copy(next, others)
	return v.s.checkBatchSpecs(one, next)
}

// checkBatchSpecs returns an error unless all specs of the batch can be applied together.
func (s *state) checkBatchSpecs(batch []Command, next specsByName) error {
	if err := s.checkChildLimit(next); err != nil {
		return err
	}
	if err := s.checkVolumesOfSpecs(next); err != nil {
		return err
	}
	trees := len(s.trees)
	for i := range batch {
		spec := batch[i].Tree
		if spec == nil {
			continue
		}
		if err := s.checkNoCycle(spec, next); err != nil {
			return err
		}
		if err := s.checkPortsFree(spec, next); err != nil {
			return err
		}
		if err := s.checkSites(spec, next); err != nil {
			return err
		}
		if err := s.checkSecretsExist(spec); err != nil {
			return err
		}
		t := s.trees[spec.Name]
		if t != nil {
			if err := t.CanEdit(tree.Edit{Spec: *spec, Members: s.membersFor(spec)}); err != nil {
				return err
			}
			continue
		}
		trees++
		if trees > MaxTrees {
			return refusalError("cluster.trees", numberText(MaxTrees))
		}
		if _, err := core.NewTreeOn(*spec, s.membersFor(spec)); err != nil {
			return refusalError("spec", message.Of(err))
		}
	}
	return nil
}
