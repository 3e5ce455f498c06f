package runner

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree/message"
)

// A child can request what should happen when it exits, by writing X_SELFWARE=VERDICT or
// X_SELFWARE=VERDICT: REASON to its NOTIFY_SOCKET. Its last request is reported with its Exited event,
// and the supervisor decides what follows. A request to move is also reported at once, as Asked, unless
// the child has announced its exit with STOPPING=1.

const (
	// exitRequestName is the name of the variable. sd_notify(3) reserves the prefix X_ for extensions.
	exitRequestName = "X_SELFWARE"
	// requestNone withdraws the last request.
	requestNone = "none"
	// requestMove asks to be moved to another node. It also takes effect while the child runs.
	requestMove = "move"
	// maxRequestReason is the length limit of the reason, in bytes.
	maxRequestReason = 256
	// maxPendingNotifications is how many messages readPendingNotifications reads at most.
	maxPendingNotifications = 1024
)

// verdicts lists the valid requests.
var verdicts = []string{"finish", "fail", requestMove, "escalate", requestNone}

// exitRequest says what a child wants to happen when it exits. It is stored in a note.
type exitRequest struct {
	Verdict string `json:",omitempty"`
	Because string `json:",omitempty"`
}

// parseExitRequest parses the value of X_SELFWARE. ok is false if the verdict is unknown.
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
	return exitRequest{verdict, sanitizeText(because, maxRequestReason)}, true
}

// sanitizeText makes text from a program safe to show and to send. The result is valid UTF-8 without
// control characters, and is truncated after maxBytes.
func sanitizeText(text string, maxBytes int) string {
	text = strings.Map(func(c rune) rune {
		if c < ' ' || c == 0x7f {
			return ' '
		}
		return c
	}, message.Clip(strings.ToValidUTF8(text, "?"), maxBytes))
	return strings.TrimSpace(text)
}

// handleExitRequest handles X_SELFWARE=…. Under mu.
func (r *Runner) handleExitRequest(p *proc, value string) {
	if i := strings.IndexAny(value, ": \t"); i >= 0 {
		value = value[:i] + p.hideSecrets(value[i:])
	}
	w, ok := parseExitRequest(value)
	if !ok {
		r.log.Warn("child sent an unknown exit request", "key", p.key, "request", sanitizeText(value, maxRequestReason), "requests", verdicts)
		return
	}
	asks := w.Verdict == requestMove && !p.notify.moveReported && !p.notify.leaving && !p.stop.requested && !p.hasEnded()
	if w == p.notify.exitRequest && !asks {
		return
	}
	p.notify.exitRequest = w
	p.notify.moveReported = p.notify.moveReported || asks
	r.log.Debug("child makes an exit request", "key", p.key, "verdict", w.Verdict, "because", w.Because)
	r.saveNote(p)
	if asks {
		r.emitMoveRequest(p)
	}
}

func (r *Runner) emitMoveRequest(p *proc) {
	r.emitEvent(p, Event{Kind: Asked, Word: p.notify.exitRequest.Verdict, Because: p.notify.exitRequest.Because})
}

// readPendingNotifications handles the unread messages in the NOTIFY_SOCKET of p. It is called when p
// has exited, and when one of its deadlines has passed. Under mu.
func (r *Runner) readPendingNotifications(p *proc) {
	for range maxPendingNotifications {
		if p.notify.fd < 0 || !r.readNotification(p) {
			return
		}
	}
}
