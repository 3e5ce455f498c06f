package cgrouptest

import (
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// usageBesideLimits checks the figures of the child all of allLimits.
func usageBesideLimits(n *node) {
	var got []apitype.NodeUsage
	n.until("the usage of t/all", func() bool {
		return lab.Get(apiURL+"/usage?path=t/all", &got) == nil && len(got) == 1 && len(got[0].Children) == 1 &&
			got[0].Children[0].Tasks == 1 && got[0].Children[0].TaskLimit == 7
	})
	if c := got[0].Children[0]; c.MemoryLimit != 32<<20 || c.CPULimit != 0.5 || c.Memory <= 0 || c.Memory > c.MemoryPeak || c.Processes != 1 {
		n.Errorf("%+v", c)
	}
}
