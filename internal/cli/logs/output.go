package logs

import (
	"bufio"
	"io"
	"sync"
	"time"
)

const (
	// outputBufferSize is the capacity of a pipe.
	outputBufferSize = 64 << 10
	// outputDelay is the longest time that a line waits for more lines.
	outputDelay = 2 * time.Millisecond
)

// batchedOutput is a buffered writer that flushes itself. A system call for each line would take longer than all other work.
type batchedOutput struct {
	onError func() // called if a write fails in the background; Write and flush then return the error

	mu        sync.Mutex
	buffer    *bufio.Writer
	scheduled bool // a flush follows within outputDelay
}

func newBatchedOutput(w io.Writer, onError func()) *batchedOutput {
	return &batchedOutput{buffer: bufio.NewWriterSize(w, outputBufferSize), onError: onError}
}

// Write implements io.Writer.
func (o *batchedOutput) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.scheduled {
		o.scheduled = true
		time.AfterFunc(outputDelay, func() {
			if err := o.flush(); err != nil {
				o.onError()
			}
		})
	}
	return o.buffer.Write(p)
}

func (o *batchedOutput) flush() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.scheduled = false
	return o.buffer.Flush()
}
