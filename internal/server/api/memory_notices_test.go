package api

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
)

func TestMemoryNotices(t *testing.T) {
	children := []nodereport.ChildUsage{{Path: "shop/db", Memory: 90 << 20}, {Path: "shop/leak", Memory: 650 << 20}, {Path: "shop/waits"}}
	short := notice.Notice{Kind: notice.MemoryShort, Detail: "memory: 91.0% of 1000 MiB is in use"}
	largest := notice.Notice{Kind: notice.LargestChild, Subject: "shop/leak", Detail: "650 MiB"}
	second := notice.Notice{Kind: notice.LargestChild, Subject: "shop/db", Detail: "90 MiB"}
	for _, c := range []struct {
		used     int64
		children []nodereport.ChildUsage
		want     []notice.Notice
	}{
		{910, children, []notice.Notice{short, largest, second}},
		{850, children, []notice.Notice{largest, second}},
		{850, slices.Repeat(children, 3), []notice.Notice{largest, largest, largest}},
		{910, nil, []notice.Notice{short}},
		{850, children[2:], nil},
	} {
		got := memoryNotices(nodereport.Sample{Machine: nodereport.MachineUsage{Memory: c.used << 20, MemoryTotal: 1000 << 20}, Children: c.children})
		if !slices.Equal(got, c.want) {
			t.Errorf("%d MiB: got %v, want %v", c.used, got, c.want)
		}
	}
}
