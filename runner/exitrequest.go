package runner

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/keeper/wire"
)

// A child may request what should happen when it ends. It writes X_SELFWARE=VERDICT, or
// X_SELFWARE=VERDICT: REASON, to its NOTIFY_SOCKET. Its last request is reported with its Exited;
// the supervisor decides what follows. Only a request to move is reported at once, as Asked, if the
// child does not say that it is ending (STOPPING=1).

const (
	// exitRequestName is the variable. sd_notify(3) leaves names that begin with X_ to others.
	exitRequestName = "X_SELFWARE"
	// requestNone takes back the last request.
	requestNone = "none"
	// requestMove asks for another node, also while the child runs.
	requestMove = "move"
	// maxRequestReason bounds the reason, in bytes.
	maxRequestReason = 256
	// notifyAtEnd is how many messages are still read when a child has ended.
	notifyAtEnd = 1024
)

// verdicts are the requests that there are.
var verdicts = []string{"finish", "fail", requestMove, "escalate", requestNone}

// exitRequest is what a child wants to follow from its end. It is stored in a note.
type exitRequest struct {
	Verdict string `json:",omitempty"`
	Because string `json:",omitempty"`
}

// parseExitRequest reads the value of X_SELFWARE. ok is false if there is no such request.
func parseExitRequest(value string) (w exitRequest, ok bool) {
	verdict, because := value, ""
	if i := strings.IndexAny(value, ": \t"); i >= 0 {
		verdict, because = value[:i], strings.TrimLeft(value[i:], ": \t")
	}
	if !slices.Contains(verdicts, verdict) {
		return exitRequest{}, false
	}
	if verdict == requestNone {
		return exitRequest{}, true
	}
	return exitRequest{verdict, sanitize(because, maxRequestReason)}, true
}

// sanitize makes text of a program safe to show and to send: UTF-8 without control characters, of
// at most so many bytes.
func sanitize(text string, most int) string {
	text = strings.Map(func(c rune) rune {
		if c < ' ' || c == 0x7f {
			return ' '
		}
		return c
	}, strings.ToValidUTF8(clip(text, most), "?"))
	return strings.TrimSpace(text)
}

// notifyExitRequest handles X_SELFWARE=…. Under mu.
func (r *Runner) notifyExitRequest(p *proc, value string) {
	w, ok := parseExitRequest(value)
	if !ok {
		r.log.Warn("child makes an exit request that does not exist", "key", p.key, "request", sanitize(value, maxRequestReason), "requests", verdicts)
		return
	}
	asks := w.Verdict == requestMove && !p.notify.moveReported && !p.notify.leaving && !p.stop.requested && !p.hasEnded()
	if w == p.notify.exitRequest && !asks {
		return
	}
	p.notify.exitRequest, p.notify.moveReported = w, p.notify.moveReported || asks
	r.log.Debug("child makes an exit request", "key", p.key, "verdict", w.Verdict, "because", w.Because)
	r.send(&wire.Message{Op: wire.Note, Key: p.key, Note: p.note()})
	if asks {
		r.emitMoveRequest(p)
	}
}

func (r *Runner) emitMoveRequest(p *proc) {
	r.emit(p, Event{Kind: Asked, Word: p.notify.exitRequest.Verdict, Because: p.notify.exitRequest.Because})
}

// readLastNotifies reads what p wrote to its NOTIFY_SOCKET and nobody has read yet. It is called
// when p has ended, and when a deadline of p is over. Under mu.
func (r *Runner) readLastNotifies(p *proc) {
	for range notifyAtEnd {
		if p.notify.fd < 0 || !r.readNotify(p) {
			return
		}
	}
}
