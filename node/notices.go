package node

import (
	"slices"
	"time"

	"github.com/selfware/selfware/internal/operator/childreport"
	"github.com/selfware/selfware/internal/operator/notice"
)

// listNotices returns the problems that only this node knows. Each part must answer within a fraction of a second.
func (n *Node) listNotices() []notice.Notice {
	all := slices.Concat(
		n.storeHost.Notices(),
		n.mirrors.local.Notices(),
		n.commands.listNotices(),
		n.leaks.Notices(time.Now()),
	)
	if n.host != nil {
		all = append(all, n.host.table.Notices()...)
	}
	all = append(all, childreport.LivenessNotices(n.listProcessesFunc()())...)
	return all[:min(len(all), notice.MaxPerNode)]
}
