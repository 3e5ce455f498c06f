package tree

import (
	"cmp"
	"time"
)

// validateRootPolicies checks Spec.Edition, the retries of the root, and the planned restarts of all children.
func validateRootPolicies(s *Spec) error {
	if s.Edition != 0 && s.Edition != EditionServices {
		return specError("spec.edition", text(s.Name), numberText(s.Edition))
	}
	if err := validateRetryMax(s.Name, s.RetryAfter, s.RetryMax); err != nil {
		return err
	}
	return validatePlannedRestarts(s.Name, s.Update.orderOr(""), s.Exclusive, s.Children)
}

// validateRetryMax checks that a limit for the retry delay, if there is one, is not below the first delay.
func validateRetryMax(path string, after, limit time.Duration) error {
	if limit != 0 && (after <= 0 || limit < after) {
		return specError("spec.retry_max", text(path))
	}
	return nil
}

// orderOr returns p.Order. If p is nil or Order is empty, it returns above.
func (p *UpdatePolicy) orderOr(above UpdateOrder) UpdateOrder {
	if p == nil {
		return above
	}
	return cmp.Or(p.Order, above)
}

// validatePlannedRestarts checks StartFirst and Rebalance for all children below parent. order is the nearest
// order above them, and exclusive says whether a supervisor above is exclusive.
func validatePlannedRestarts(parent string, order UpdateOrder, exclusive bool, children []ChildSpec) error {
	for i := range children {
		c := &children[i]
		if c.Supervisor == nil && c.Update == nil && !c.Rebalance && order != StartFirst {
			continue
		}
		path := parent + "/" + c.ID
		if err := validatePlannedRestartsOfChild(path, c, order, exclusive); err != nil {
			return err
		}
		if c.Supervisor == nil {
			continue
		}
		if err := validatePlannedRestarts(path, c.Supervisor.Update.orderOr(order), exclusive || c.Exclusive, c.Children); err != nil {
			return err
		}
	}
	return nil
}

func validatePlannedRestartsOfChild(path string, c *ChildSpec, order UpdateOrder, exclusive bool) error {
	movable := c.Replicas > 0 || c.Pool != nil
	if !movable {
		order = "" // an order from above applies only to replicas and pools
	}
	startsFirst, conflict := c.Update.orderOr(order) == StartFirst, c.StartFirstConflict(exclusive)
	switch {
	case startsFirst && conflict != "":
		return specError("spec.start_first", text(path), text(conflict))
	case startsFirst && !movable:
		return specError("spec.start_first.one", text(path))
	case c.Rebalance && (!movable || exclusive || c.Exclusive || c.Stays):
		return specError("spec.rebalance", text(path))
	}
	return nil
}
