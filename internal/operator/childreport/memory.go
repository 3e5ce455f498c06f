package childreport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/operator/notice"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/usage"
)

// MemoryNotices says whether a machine is short of memory, and which child uses the most. It always names that child,
// because the node's health follows the figures only after some seconds.
func MemoryNotices(s usage.Sample) (notices []notice.Notice) {
	if share := float64(s.Machine.Memory) / float64(max(s.Machine.MemoryTotal, 1)); share > notice.DegradedUsage {
		figures := fmt.Sprintf("memory: %.1f%% of %s is in use", 100*share, textutil.Bytes(s.Machine.MemoryTotal))
		notices = append(notices, notice.Notice{Kind: notice.MemoryShort, Detail: figures})
	}
	if len(s.Children) == 0 {
		return notices
	}
	if c := slices.MaxFunc(s.Children, func(a, b usage.ChildUsage) int { return cmp.Compare(a.Memory, b.Memory) }); c.Memory > 0 {
		notices = append(notices, notice.Notice{Kind: notice.LargestChild, Subject: c.Path, Detail: textutil.Bytes(c.Memory)})
	}
	return notices
}
