package node

import (
	"slices"

	"github.com/selfware/selfware/internal/wire/notice"
)

// listNotices returns the problems that only this node knows. Each part must answer within a fraction of a second.
func (n *Node) listNotices() []notice.Notice {
	all := slices.Concat(
		n.storeHost.Notices(),
		n.mirrors.local.Notices(),
		n.commands.listNotices(),
		n.portFilterNotices(),
	)
	if n.host != nil {
		all = append(all, n.host.table.Notices()...)
	}
	all = append(all, livenessNotices(n.listProcesses())...)
	// Stranded copies can be many, and must not crowd out what is urgent.
	var urgent, stranded []notice.Notice
	for _, found := range all {
		if found.Kind == notice.StrandedDataKept {
			stranded = append(stranded, found)
		} else {
			urgent = append(urgent, found)
		}
	}
	all = append(urgent, stranded...)
	return all[:min(len(all), notice.MaxPerNode)]
}
