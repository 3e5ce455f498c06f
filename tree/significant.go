package tree

// This file has the data for significant children and auto_shutdown, as in OTP: a supervisor ends
// when its work is done. For its own supervisor it is then a child that ended with reason
// shutdown.

// AutoShutdown says whether a supervisor ends together with its significant children ("auto_shutdown" in
// OTP). This applies when such a child ends by itself and for good: a transient child with a normal
// exit, or a temporary child in any way. A supervisor that ends like this, or that gives up and is not
// permanent, also counts as a child that ended by itself.
//
// No other end of a child triggers it: not a stop by an operator, a stop with its group, the loss of a
// node, or an Edit.
type AutoShutdown string

const (
	// AutoNever is the default; empty means the same. No child may be significant.
	AutoNever AutoShutdown = "never"
	// AutoAny ends the supervisor when one significant child has ended ("any_significant" in
	// OTP).
	AutoAny AutoShutdown = "any"
	// AutoAll ends it when a significant child has ended and no other one runs or is about to
	// ("all_significant" in OTP). It does not wait for a child that an operator stopped, or that
	// was lost for good with its node.
	AutoAll AutoShutdown = "all"
)

// Shuts reports whether significant children end the supervisor.
func (a AutoShutdown) Shuts() bool { return a == AutoAny || a == AutoAll }

// validateSignificant checks the settings significant and auto_shutdown at and below a supervisor, by
// the rules of OTP.
func validateSignificant(parent string, a AutoShutdown, children []ChildSpec) error {
	if a != "" && a != AutoNever && !a.Shuts() {
		return specError("spec.auto_shutdown", text(parent), plainText(a))
	}
	for i := range children {
		c := &children[i]
		if !c.Significant && c.Supervisor == nil {
			continue
		}
		path := parent + "/" + c.ID
		switch {
		case !c.Significant:
		case !a.Shuts():
			return specError("spec.significant.never", text(path), text(parent))
		case c.RestartType == Permanent:
			return specError("spec.significant.permanent", text(path))
		case c.Many():
			return specError("spec.significant.many", text(path))
		}
		if c.Supervisor == nil {
			continue
		}
		if err := validateSignificant(path, c.Supervisor.AutoShutdown, c.Children); err != nil {
			return err
		}
	}
	return nil
}
