package local

import (
	"fmt"
	"time"

	"github.com/selfware/selfware/internal/mirror/steps"
	"github.com/selfware/selfware/internal/operator/notice"
	"github.com/selfware/selfware/internal/textutil"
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
	}
	return all
}

func noticesOf(r steps.Report, now time.Time) (all []notice.Notice) {
	if since := time.Unix(r.FaultSince, 0); r.Fault != "" && now.Sub(since) >= faultTolerance {
		all = append(all, notice.Notice{Kind: notice.VolumeStuck, Subject: r.Volume, Since: since, Detail: r.Fault})
	}
	if r.Capacity > 0 && r.Used*100 >= r.Capacity*fullPercent {
		detail := fmt.Sprintf("%s of %s are used", textutil.Bytes(r.Used), textutil.Bytes(r.Capacity))
		all = append(all, notice.Notice{Kind: notice.VolumeNearlyFull, Subject: r.Volume, Detail: detail})
	}
	if at := time.Unix(r.DifferedAt, 0); now.Sub(at) < differenceMemory {
		all = append(all, notice.Notice{Kind: notice.VolumeCopiesDiffer, Subject: r.Volume, Since: at})
	}
	return all
}
