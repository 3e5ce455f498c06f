package node

import (
	"slices"

	"github.com/selfware/selfware/internal/operator/childreport"
	"github.com/selfware/selfware/internal/operator/notice"
)

// listNotices returns the problems that only this node knows. Each part must answer within a fraction of a second.
func (n *Node) listNotices() []notice.Notice {
	all := slices.Concat(
		n.storeHost.Notices(),
		n.mirrors.local.Notices(),
		n.commands.listNotices(),
	)
	if n.host != nil {
		all = append(all, n.host.table.Notices()...)
	}
	all = append(all, childreport.LivenessNotices(n.listProcessesFunc()())...)
	return all[:min(len(all), notice.MaxPerNode)]
}
