package relay

import (
	"io"
	"sync"
	"time"
)

// A batch is closed when it has closeBatchSize sockets, or after closeDelay.
const (
	closeBatchSize = 32
	closeDelay     = 20 * time.Millisecond
)

// batchCloser closes sockets in batches, because each Close goes through Go's scheduler and wakes its
// monitor thread, which then polls.
type batchCloser struct {
	mu    sync.Mutex
	batch []io.Closer
}

// finishedSockets closes the sockets whose two directions have both ended. Their peers cannot notice the
// delay.
var finishedSockets batchCloser

func (c *batchCloser) closeLater(socket io.Closer) {
	c.mu.Lock()
	c.batch = append(c.batch, socket)
	n := len(c.batch)
	c.mu.Unlock()
	switch n {
	case 1:
		time.AfterFunc(closeDelay, c.closeQueued)
	case closeBatchSize:
		c.closeQueued()
	}
}

func (c *batchCloser) closeQueued() {
	c.mu.Lock()
	batch := c.batch
	c.batch = nil
	c.mu.Unlock()
	for _, socket := range batch {
		socket.Close()
	}
}
