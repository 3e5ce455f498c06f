package execstream

import (
	"context"
	"encoding/binary"
	"io"
	"sync"
	"syscall"
)

// Command says what to run.
type Command struct {
	Argv []string
	// Terminal is nil if the command gets pipes instead of a terminal.
	Terminal *Terminal
	// User and Group replace those of the child, unless User is empty.
	User, Group string
	// NewContainer says that the child is not running, and that the command gets a container of its own.
	NewContainer bool
	// Name is the part of Argv that other users may see.
	Name string
}

// Terminal describes the client's terminal.
type Terminal struct {
	Type          string // the value of TERM; "" = unknown
	Columns, Rows uint16
}

// Exit says how a command has ended.
type Exit struct {
	// Code is the exit code, or 128 plus the number of the signal that killed the command.
	Code int
	// Reason says why the node has killed the command. It is "" if the node has not.
	Reason string
}

// Process is a command that is running.
type Process interface {
	// Streams returns the command's standard input, output and error. With a terminal, stderr is empty.
	Streams() (stdin io.WriteCloser, stdout, stderr io.Reader)
	// Resize changes the size of the command's terminal, if it has one.
	Resize(columns, rows uint16)
	// PID returns the id of the command's first process on its machine.
	PID() int
	// Signal sends a signal to the command's process group.
	Signal(syscall.Signal)
	// Wait returns when all processes of the command have exited, or Close was called.
	Wait() Exit
	// Close kills what is left of the command, and ends all reads and writes of its streams.
	Close()
}

// Serve connects a process to a client until the client closes the connection or ctx ends. Then it closes both.
//
// After the exit code, the client closes first. If the node closed a connection with unread input, the client
// could get a reset and lose the end of the output.
func Serve(ctx context.Context, conn io.ReadWriteCloser, p Process) {
	var senders sync.WaitGroup
	defer senders.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c := newFrameConn(conn)
	senders.Go(func() {
		<-ctx.Done()
		conn.Close() // first, so that the client cannot take the cut-off output for complete
		p.Close()
	})
	stdin, stdout, stderr := p.Streams()
	input := newInputQueue()
	defer input.close()
	senders.Go(func() { c.sendKeepAlives(ctx) })
	senders.Go(func() { c.feedInput(stdin, input) })
	senders.Go(func() {
		var output sync.WaitGroup
		output.Go(func() { c.sendOutput(frameStdout, stdout) })
		output.Go(func() { c.sendOutput(frameStderr, stderr) })
		output.Wait()
		exit := p.Wait()
		_ = c.send(frameExit, append([]byte{byte(exit.Code)}, exit.Reason...)) // receive notices a broken connection
	})
	c.receiveFromClient(p, input)
}

// receiveFromClient handles the client's frames until the connection ends or the client breaks the protocol.
func (c *frameConn) receiveFromClient(p Process, input *inputQueue) {
	for {
		if c.incoming.Buffered() == 0 { // otherwise the next frame has begun to arrive, and may add to the same write
			input.release()
		}
		t, data, err := c.receive()
		switch {
		case err != nil:
			return
		case t == frameInput:
			if err := input.add(data); err != nil {
				return
			}
		case t == frameResize && len(data) == 4:
			p.Resize(binary.BigEndian.Uint16(data), binary.BigEndian.Uint16(data[2:]))
		case t == frameSignal && len(data) == 1:
			p.Signal(syscall.Signal(data[0]))
		}
	}
}

// feedInput writes the client's input to the command. If the command has closed its input, the client gets no more
// confirmations, and so stops sending.
func (c *frameConn) feedInput(stdin io.WriteCloser, input *inputQueue) {
	_ = c.send(frameWiden, []byte{inputWindow - firstWindow}) // receive notices a broken connection
	var batch queuedInput
	for input.take(&batch) {
		if len(batch.data) > 0 {
			if _, err := stdin.Write(batch.data); err != nil {
				return
			}
			if err := c.sendFrames(frameInputTaken, batch.frames, nil); err != nil {
				return
			}
		}
		if batch.ended {
			stdin.Close()
			return
		}
	}
}

func (c *frameConn) sendOutput(t frameType, output io.Reader) {
	sendUntilEOF(output, outputBatch, func(data []byte) error { return c.send(t, data) }) // receive notices a broken connection
}
