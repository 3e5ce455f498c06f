package api

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
)

// maxLargestChildren is how many children memoryNotices names.
const maxLargestChildren = 3

// memoryNotices says whether a machine is short of memory, and which children use the most. It always names them, because
// the node's health follows the figures only after some seconds, and because they also explain a kill that is over.
func memoryNotices(s nodereport.Sample) (notices []notice.Notice) {
	if share := float64(s.Machine.Memory) / float64(max(s.Machine.MemoryTotal, 1)); share > notice.DegradedUsage {
		figures := fmt.Sprintf("memory: %.1f%% of %s is in use", 100*share, textutil.Bytes(s.Machine.MemoryTotal))
		notices = append(notices, notice.Notice{Kind: notice.MemoryShort, Detail: figures})
	}
	var running []*nodereport.ChildUsage
	for i := range s.Children {
		if s.Children[i].Memory > 0 {
			running = append(running, &s.Children[i])
		}
	}
	slices.SortStableFunc(running, func(a, b *nodereport.ChildUsage) int { return cmp.Compare(b.Memory, a.Memory) })
	for _, c := range running[:min(len(running), maxLargestChildren)] {
		notices = append(notices, notice.Notice{Kind: notice.LargestChild, Subject: c.Path, Detail: textutil.Bytes(c.Memory)})
	}
	return notices
}
