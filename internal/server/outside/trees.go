package outside

import (
	"context"
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// Cluster is the part of the API's client that CheckTrees uses.
type Cluster interface {
	Nodes(ctx context.Context) ([]apitype.NodeStatus, error)
	ExamineOutside(ctx context.Context, node string) (doctor.Report, error)
}

// Warning says which children an obstacle affects on which nodes, and how to remove it.
type Warning struct{ Text, Remedy string }

// CheckTrees asks the nodes about the obstacles that affect some trees. The warnings are only advice, so it skips nodes that
// do not answer, or that refuse the caller.
func CheckTrees(ctx context.Context, cluster Cluster, trees []tree.Spec) (warnings []Warning) {
	children := childrenByCheck(trees)
	if len(children) == 0 {
		return nil
	}
	nodes, _ := cluster.Nodes(ctx)
	var alive []string
	for _, n := range nodes {
		if n.Status == apitype.NodeAlive {
			alive = append(alive, n.Name)
		}
	}
	reports, _ := doctor.Collect(ctx, alive, cluster.ExamineOutside)
	var findings []doctor.Finding
	nodesWith := make(map[doctor.Finding][]string)
	for _, r := range reports {
		for _, f := range r.Findings {
			f.Level = doctor.Watch // a node may not know the new ports yet
			if nodesWith[f] == nil && children[f.Check] != nil {
				findings = append(findings, f)
			}
			nodesWith[f] = append(nodesWith[f], r.Node)
		}
	}
	for _, f := range findings {
		warnings = append(warnings, Warning{fmt.Sprintf("%s on %s: %s", joinFirstNames(children[f.Check]), joinFirstNames(nodesWith[f]), f.Text), f.Remedy})
	}
	return warnings
}

// childrenByCheck returns the paths of the children to which each check matters.
func childrenByCheck(trees []tree.Spec) map[string][]string {
	children := make(map[string][]string)
	for _, t := range trees {
		t.EachProgram(func(path string, p *tree.Program) {
			if slices.ContainsFunc(p.Ports, func(port tree.Port) bool { return port.Publish != 0 }) {
				children[publishCheck] = append(children[publishCheck], path)
			}
			if p.Container != nil && !p.Container.HostNetwork {
				children[ipv4Check] = append(children[ipv4Check], path)
			}
		})
	}
	return children
}

func joinFirstNames(names []string) string {
	const most = 5
	if len(names) > most {
		names = append(names[:most:most], fmt.Sprintf("%d more", len(names)-most))
	}
	return textutil.AndList(names)
}
