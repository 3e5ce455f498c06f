package show

import (
	"fmt"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
)

// describeOnlyVoter names the only voter, without which nothing can be decided, and says how far behind
// the other nodes' copies are. It returns "" if several nodes vote, or if there is no other node.
func describeOnlyVoter(nodes []apitype.NodeStatus) string {
	voter, voters, others, copies := "", 0, 0, ""
	for _, n := range nodes {
		switch {
		case n.Voter:
			voter, voters = n.Name, voters+1
			continue
		case n.Status != apitype.NodeLeft:
			others++
		}
		if n.Copy != nil {
			copies += fmt.Sprintf("; %s keeps a copy%s", n.Name, describeCopyLag(*n.Copy))
		}
	}
	if voters != 1 || others == 0 {
		return ""
	}
	if copies == "" {
		copies = "; no other node has a copy of the state yet"
	}
	return voter + " is the only voter, so the cluster depends on it" + copies
}

func describeCopyLag(c apitype.Copy) string {
	text := ", up to date"
	switch {
	case c.Lacks == nil:
		text = " of unknown age"
	case *c.Lacks > 0:
		text = ", " + textutil.Count(int(*c.Lacks), "log entry", "log entries") + " behind"
	}
	if c.Silent > 0 {
		text += ", but has not answered for " + formatShortDuration(c.Silent)
	}
	return text
}
