package fsm

import (
	"cmp"
	"fmt"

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

// Refusals returns the error that each spec would get if all were applied together, whoever asks for that. An error is nil if
// nothing is wrong with its spec.
func (v View) Refusals(specs ...*tree.Spec) []error {
	check := &specCheck{s: v.s, next: make(specsByName, len(specs))}
	for _, spec := range specs {
		check.next[spec.Name] = spec
	}
	errs, ofAll := make([]error, len(specs)), check.checkTotals()
	for i, spec := range specs {
		errs[i] = cmp.Or(v.s.checkNeeds(&Command{Type: TypeApplyTree, Tree: spec}), ofAll)
		if errs[i] == nil {
			errs[i] = check.checkBatchPart(spec, len(v.s.trees))
		}
	}
	return errs
}

// checkBatchSpecs returns an error unless all specs of the batch can be applied together.
func (s *state) checkBatchSpecs(batch []Command, next specsByName) error {
	check := &specCheck{s: s, next: next}
	if err := check.checkTotals(); err != nil {
		return err
	}
	trees := len(s.trees)
	for i := range batch {
		spec := batch[i].Tree
		if spec == nil {
			continue
		}
		if err := check.checkBatchPart(spec, trees); err != nil {
			return err
		}
		if s.trees[spec.Name] == nil {
			trees++
		}
	}
	return nil
}

// specCheck checks the specs of one command against the rest of the cluster. The state must not change while it is in use.
type specCheck struct {
	s    *state
	next specsByName
	// ports and routes are nil until a spec needs them.
	ports  *portTable
	routes *routeTable
}

// checkTotals refuses specs that together have too many children or volumes, or whose volumes cannot be provided.
func (c *specCheck) checkTotals() error {
	if err := c.s.checkChildLimit(c.next); err != nil {
		return err
	}
	return c.s.checkVolumesOfSpecs(c.next)
}

// checkAgainstCluster refuses a spec that conflicts with other trees, or names a secret that does not exist.
func (c *specCheck) checkAgainstCluster(spec *tree.Spec) error {
	if err := c.s.checkNoCycle(spec, c.next); err != nil {
		return err
	}
	if err := c.checkPortsFree(spec); err != nil {
		return err
	}
	if err := c.checkSites(spec); err != nil {
		return err
	}
	return c.s.checkSecretsExist(spec)
}

// checkBatchPart is checkAgainstCluster, and also makes sure that the tree can be edited or created. trees is the number of
// trees that exist by then.
func (c *specCheck) checkBatchPart(spec *tree.Spec, trees int) error {
	if err := c.checkAgainstCluster(spec); err != nil {
		return err
	}
	if t := c.s.trees[spec.Name]; t != nil {
		return t.CanEdit(tree.Edit{Spec: *spec, Members: c.s.membersFor(spec)})
	}
	if trees >= MaxTrees {
		return refusalError("cluster.trees", numberText(MaxTrees))
	}
	if _, err := core.NewTreeOn(*spec, c.s.membersFor(spec)); err != nil {
		return refusalError("spec", message.Of(err))
	}
	return nil
}
