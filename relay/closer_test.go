package relay

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type closeCount struct{ atomic.Int32 }

func (c *closeCount) Close() error { c.Add(1); return nil }

func TestSocketsAreClosedInBatchesAndSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c closer
		var closed closeCount
		for range closeBatch + 1 {
			c.add(&closed)
		}
		if closed.Load() != closeBatch {
			t.Errorf("%d are closed at once", closed.Load())
		}
		<-time.After(closeDelay)
		if synctest.Wait(); closed.Load() != closeBatch+1 {
			t.Errorf("%d are closed after the delay", closed.Load())
		}
	})
}
