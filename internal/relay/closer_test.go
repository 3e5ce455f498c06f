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
		var c batchCloser
		var closed closeCount
		for range closeBatchSize + 1 {
			c.closeLater(&closed)
		}
		if closed.Load() != closeBatchSize {
			t.Errorf("%d are closed at once", closed.Load())
		}
		<-time.After(closeDelay)
		if synctest.Wait(); closed.Load() != closeBatchSize+1 {
			t.Errorf("%d are closed after the delay", closed.Load())
		}
	})
}
