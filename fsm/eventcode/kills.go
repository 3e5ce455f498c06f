package eventcode

import (
	"strings"

	"github.com/selfware/selfware/tree"
)

// IsStoredCauseFullMachine reports whether a decision is about a kill for the whole machine's memory. Only the text that the
// node has reported tells such a kill from one at the child's own limit.
func IsStoredCauseFullMachine(d tree.Decision) bool {
	return d.Cause.Kind == tree.CauseOOM && strings.Contains(d.InWords().Cause.Detail, "out of memory: killed because the machine")
}
