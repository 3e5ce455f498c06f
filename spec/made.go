package spec

import (
	"errors"
	"strings"

	"github.com/selfware/selfware/tree"
)

// Check applies the checks of Parse to a tree that was built in Go code. It returns nil if a tree file
// could describe the tree. Check is stricter than tree.Spec.Validate, which accepts everything that a
// cluster has ever stored. The error is either of type [Errors], without positions, or the error of
// Validate.
func Check(s tree.Spec) error {
	_, err := Parse("", Format(s))
	var errs Errors
	if !errors.As(err, &errs) {
		return s.Validate() // Format fills in defaults that a file may leave out but a Spec may not
	}
	for i := range errs {
		errs[i].Line, errs[i].Column = 0, 0
		errs[i].Msg, _, _ = strings.Cut(errs[i].Msg, ": it is also on line ")
	}
	return errs
}
