package relay

import (
	"errors"
	"io"
	"time"

	"github.com/selfware/selfware/fence"
)

// This file passes the bytes of a connection on.

// end is one side of a flow: a socket, a channel of a tunnel, or a client of UDP. One goroutine reads, and another writes.
type end interface {
	// read waits for the next piece, and has no buffer meanwhile. io.EOF is an end in order.
	read() (*piece, error)
	write(*piece) error
	// closeWrite and abort say that nothing more comes: in order, or not.
	closeWrite() error
	abort() error
	// cut makes all calls fail, and tells the other side so. Anybody may call it, and it does not wait.
	cut()
	// release is called instead when both directions have ended.
	release()
}

// flow is a connection that a gate has let in, as far as it is on this node. It changes under relay.mu.
type flow struct {
	client, server end
	path           string
	fence          fence.Token
	packets        bool
	address        *address // nil if the client is on another node
	run            *run     // nil if the program is
	node           string   // the id of that other node
	hears          bool     // route.Table has admitted it, and it has not left
	broken         bool
	halfEnded      bool // one direction has
	torn           bool // the end of one could not be passed on
	// onAnswer, if set before carry, is called when a piece has gone to the client.
	onAnswer func()
}

func (f *flow) needsLease() bool { return f.run != nil && f.fence != fence.Token{} }

func (f *flow) cut() {
	f.broken = true
	for _, e := range []end{f.client, f.server} {
		if e != nil {
			e.cut()
		}
	}
}

// cutAll resets some flows. Under mu.
func (r *relay) cutAll(which func(*flow) bool) {
	for f := range r.flows {
		if which(f) {
			f.cut()
		}
	}
}

// answered notes that the program will say nothing more. Under mu.
func (r *relay) answered(f *flow) {
	if f.run != nil {
		delete(f.run.entered, f)
	}
	if f.hears {
		f.hears = false
		r.table.Leave(f.path, f.fence)
		r.left.fire()
	}
}

// forget follows the end of a flow. Under mu.
func (r *relay) forget(f *flow) {
	r.answered(f)
	delete(r.flows, f)
	if f.address != nil {
		f.address.open--
		r.table.Count(f.path, -1)
	}
}

// carry begins to pass bytes both ways. Each direction gets a new goroutine, whose stack is of the smallest size
// as long as the calls from here to the socket stay few and small: a connection may be idle for long.
func (r *relay) carry(f *flow, client end) {
	r.locked(func() {
		if f.client = client; f.broken || r.ctx.Err() != nil {
			f.cut()
		}
	})
	r.wg.Go(func() { r.endDirection(f, f.server, r.pump(f, f.server, f.client)) })
	r.wg.Go(func() { r.endDirection(f, f.client, r.pump(f, f.client, f.server)) })
}

// endDirection follows pump. The second one ends the connection.
func (r *relay) endDirection(f *flow, to end, passedOn bool) {
	var last bool
	r.locked(func() {
		if to == f.client {
			r.answered(f)
		}
		if last, f.halfEnded, f.torn = f.halfEnded, true, f.torn || !passedOn; last {
			r.forget(f)
		}
	})
	if !last {
		return
	}
	if f.torn || f.broken {
		f.cut()
	} else {
		f.client.release()
		f.server.release()
	}
	r.done()
}

// lastWords is how long one direction may go on after the other has failed. A program may answer and close
// before it has read the whole request.
const lastWords = time.Second

var (
	errUnwritten = errors.New("cannot pass a piece on")
	errLease     = errors.New("the lease is over")
)

// pump is one direction. It returns true if its end, of whichever kind, was passed on.
func (r *relay) pump(f *flow, to, from end) bool {
	err := r.pass(f, to, from)
	if err == io.EOF && to.closeWrite() == nil {
		return true
	}
	cut := func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.flows[f] {
			f.cut()
		}
	}
	if err == errLease {
		cut()
		return false
	}
	time.AfterFunc(lastWords, cut)
	return err == io.EOF || err != errUnwritten && to.abort() == nil
}

// pass returns why there are no more pieces.
func (r *relay) pass(f *flow, to, from end) error {
	allowed := func() bool { return !f.needsLease() || r.leased() }
	for long := false; ; {
		p, err := nextPiece(to, from, long)
		switch {
		case !allowed(): // nor is the end of a program that was killed for it one in order
			return errLease
		case err != nil:
			return err
		}
		long = p.long()
		err = to.write(p)
		if p.free(); err != nil {
			return errUnwritten
		}
		if f.onAnswer != nil && to == f.client {
			f.onAnswer()
		}
		if long {
			if err := splice(to, from, allowed); err != nil {
				return err
			}
		}
	}
}

// nextPiece reads more at a time of a long stream that goes into a tunnel.
func nextPiece(to, from end, long bool) (*piece, error) {
	dst, _ := to.(*channel)
	src, _ := from.(*stream)
	if !long || dst == nil || src == nil {
		return from.read()
	}
	return src.readUpTo(dst.room())
}
