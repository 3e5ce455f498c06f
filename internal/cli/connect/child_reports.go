package connect

import (
	"context"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
)

const (
	// ChildReportTimeout limits the wait for nodes to return their children's reports. An overview must
	// be printed even if a node is unreachable.
	ChildReportTimeout = 1500 * time.Millisecond
	// maxReportNodes is the size of the largest cluster whose nodes are all asked for reports. In larger
	// clusters only `why` fetches a report.
	maxReportNodes = 64
)

// FetchChildReports adds to each child's status in trees what the child reports about itself. Nodes that
// do not answer in time are left out.
func FetchChildReports(ctx context.Context, cl *client.Client, nodes []apitype.NodeStatus, trees []apitype.TreeStatus) {
	if len(nodes) > maxReportNodes {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, ChildReportTimeout)
	defer cancel()
	var mu sync.Mutex
	said := make(map[string]*apitype.Says) // by path and node
	var asking sync.WaitGroup
	for _, n := range nodes {
		if n.Children == 0 || n.Status == apitype.NodeSuspect || n.Status == apitype.NodeLost || n.Status == apitype.NodeLeft {
			continue
		}
		asking.Go(func() {
			list, err := cl.Says(ctx, "", n.ID)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			for i := range list {
				said[list[i].Path+"\x00"+list[i].Node] = &list[i]
			}
		})
	}
	asking.Wait()
	for _, t := range trees {
		for i := range t.Children {
			ch := &t.Children[i]
			ch.Says = said[ch.Path+"\x00"+ch.Node]
		}
	}
}

// FetchChildReport adds to one worker's status what the worker reports about itself.
func FetchChildReport(ctx context.Context, cl *client.Client, ch *apitype.ChildStatus) {
	if ch.Supervisor || ch.Node == "" || ch.Unreachable {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, ChildReportTimeout)
	defer cancel()
	if list, err := cl.Says(ctx, ch.Path, ""); err == nil && len(list) > 0 {
		ch.Says = &list[0]
	}
}
