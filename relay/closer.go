package relay

import (
	"io"
	"sync"
	"time"
)

// A batch is closed when it has closeBatch sockets, or after closeDelay.
const (
	closeBatch = 32
	closeDelay = 20 * time.Millisecond
)

// closer closes sockets in batches. Close goes through Go's scheduler and wakes its monitor thread,
// which then polls.
type closer struct {
	mu    sync.Mutex
	batch []io.Closer
}

// finished takes the sockets of this process that have ended both ways, so that nobody notices when they are closed.
var finished closer

func (c *closer) add(socket io.Closer) {
	c.mu.Lock()
	c.batch = append(c.batch, socket)
	n := len(c.batch)
	c.mu.Unlock()
	switch n {
	case 1:
		time.AfterFunc(closeDelay, c.flush)
	case closeBatch:
		c.flush()
	}
}

func (c *closer) flush() {
	c.mu.Lock()
	batch := c.batch
	c.batch = nil
	c.mu.Unlock()
	for _, socket := range batch {
		socket.Close()
	}
}
