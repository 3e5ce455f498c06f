package store

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/internal/wire/plan"
)

// countingConn counts the bytes in both directions.
type countingConn struct {
	net.Conn
	bytes *atomic.Int64
}

func (c countingConn) Read(data []byte) (int, error) {
	n, err := c.Conn.Read(data)
	c.bytes.Add(int64(n))
	return n, err
}

func (c countingConn) Write(data []byte) (int, error) {
	c.bytes.Add(int64(len(data)))
	return c.Conn.Write(data)
}

func TestOnlyChangedVolumesAreSent(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		var bytes atomic.Int64
		client := NewClient(func(context.Context) (net.Conn, error) {
			conn, err := n[0].dialAs("n1")
			return countingConn{conn, &bytes}, err
		})
		defer client.Close()
		p := plan.Plan{Version: plan.Version{Term: 1}}
		// addVolumes returns how many bytes the plan and its report have taken.
		addVolumes := func(count int) int64 {
			t.Helper()
			p.Version.Seq++
			p.Volumes.All = slices.Clone(p.Volumes.All)
			for range count {
				p.Volumes.All = append(p.Volumes.All, plan.Volume{Name: fmt.Sprint("shop/data/c", len(p.Volumes.All)), ID: 1, Generation: 1, Here: true})
			}
			slices.SortFunc(p.Volumes.All, plan.Volume.Compare)
			bytes.Store(0)
			_, err := client.SendPlan(t.Context(), p)
			check(t, err)
			synctest.Wait()
			report, err := client.WaitReport(t.Context(), plan.Report{})
			check(t, err)
			if !slices.EqualFunc(report.Copies, p.Volumes.All, func(c plan.Copy, v plan.Volume) bool { return c.Name == v.Name }) {
				t.Fatalf("the report has %d copies for %d volumes", len(report.Copies), len(p.Volumes.All))
			}
			return bytes.Load()
		}
		whole := addVolumes(300)
		otherLeader := func() {
			p.Version.Seq++
			_, err := n[0].client.SendPlan(t.Context(), plan.Plan{Version: p.Version})
			check(t, err)
		}
		for _, loseBase := range []func(){n[0].restart, otherLeader} {
			if sent := addVolumes(1); sent > whole/20 {
				t.Errorf("one more volume takes %d bytes, and all take %d", sent, whole)
			}
			loseBase()
			addVolumes(1)
		}
	})
}
