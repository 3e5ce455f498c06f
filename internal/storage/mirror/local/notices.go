package local

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/wire/notice"
)

const (
	// faultTolerance is how long a fault may last before it is a problem. Most faults end with an election or a reboot.
	faultTolerance = 30 * time.Second
	// fullPercent is the use of a volume from which it is nearly full.
	fullPercent = 90
	// differenceMemory is how long a difference between the copies is reported after its repair.
	differenceMemory = 24 * time.Hour
)

// Notices returns the problems of the node's mirrors.
func (n *Node) Notices() (all []notice.Notice) {
	for _, r := range n.Reports() {
		all = append(all, noticesOf(r, time.Now())...)
		if r.IsStranded {
			image := filepath.Join(n.imageDir(r.ID), drbd.ImageFile)
			all = append(all, notice.Notice{Kind: notice.StrandedDataKept, Subject: r.Volume, Detail: image, Bytes: r.Allocated})
		}
	}
	return all
}

func noticesOf(r steps.Report, now time.Time) (all []notice.Notice) {
	if r.Damage != "" { // it is also the cause of a mount that fails
		all = append(all, notice.Notice{Kind: notice.VolumeDamaged, Subject: r.Volume, Detail: r.Damage})
	} else if since := time.Unix(r.FaultSince, 0); r.Fault != "" && now.Sub(since) >= faultTolerance {
		all = append(all, notice.Notice{Kind: notice.VolumeStuck, Subject: r.Volume, Since: since, Detail: r.Fault})
	}
	if detail := describeShortage(r); detail != "" {
		all = append(all, notice.Notice{Kind: notice.VolumeNearlyFull, Subject: r.Volume, Detail: detail})
	}
	if at := time.Unix(r.DifferedAt, 0); now.Sub(at) < differenceMemory {
		all = append(all, notice.Notice{Kind: notice.VolumeCopiesDiffer, Subject: r.Volume, Since: at})
	}
	return all
}

// describeShortage returns "" unless a volume is nearly full.
func describeShortage(r steps.Report) string {
	switch {
	case r.Capacity > 0 && r.Used*100 >= r.Capacity*fullPercent:
		return fmt.Sprintf("%s of %s are used", textutil.Bytes(r.Used), textutil.Bytes(r.Capacity))
	case r.Inodes > 0 && r.UsedInodes*100 >= r.Inodes*fullPercent:
		return fmt.Sprintf("%d of %d inodes are used; each file needs one, and a larger mirror has more", r.UsedInodes, r.Inodes)
	}
	return ""
}
