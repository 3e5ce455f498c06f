package agent

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/supervisor/health"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// maxDetail limits the texts in an event, in bytes.
const maxDetail = 512

// Limits on the program output that an event includes.
const (
	maxLines = 3
	maxWrote = 400 // bytes, if it is more than one line
)

// Key returns the name of a life in a process table: "path@epoch", with the epoch in decimal.
func Key(ref tree.Ref) string {
	return ref.Path + "@" + strconv.FormatUint(uint64(ref.Epoch), 10)
}

// ParseKey is the reverse of Key. ok is false if key does not have that form.
func ParseKey(key string) (ref tree.Ref, ok bool) {
	path, number, found := strings.CutLast(key, "@")
	if !found || path == "" {
		return ref, false
	}
	epoch, err := strconv.ParseUint(number, 10, 64)
	return tree.Ref{Path: path, Epoch: tree.Epoch(epoch)}, err == nil
}

// exitEventOf turns the end of a process into an event for the leader.
func exitEventOf(ref tree.Ref, e Event) tree.ChildEvent {
	out := tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventExited, PID: e.PID, OOM: oomKindOf(e)}
	switch {
	case !e.Unwell.IsHealthy():
		// It was stopped because it was unhealthy. So it has failed, whatever its exit code is.
		out.Reason, out.Code, out.Signal = tree.ExitTimeout, max(0, e.Code), e.Signal
		out.Detail, out.Fatal = "unhealthy: "+e.Unwell.Reason, e.Unwell.Severity == health.Fatal
	case e.Kind == runner.Failed && e.Requested:
		// It was stopped before it was up, so it has not failed.
		out.Reason, out.Detail = tree.ExitKilled, e.Err
	case e.Kind == runner.Failed:
		out.Type, out.Detail, out.Unfit = tree.EventCrashed, e.Err, e.Unfit
		out.Unenforced = e.Unenforced
	case e.Signal != "":
		out.Reason, out.Signal, out.Detail = tree.ExitKilled, e.Signal, cmp.Or(e.Err, "killed by "+e.Signal)
	case e.Code == 0:
		out.Reason, out.Detail = tree.ExitNormal, cmp.Or(e.Err, "exit code 0")
	case e.Err != "":
		out.Reason, out.Code, out.Detail = tree.ExitError, e.Code, e.Err
	default:
		out.Reason, out.Code, out.Detail = tree.ExitError, e.Code, fmt.Sprintf("exit code %d", e.Code)
	}
	switch {
	case e.Kind != runner.Exited:
	case e.Requested:
		out.Detail += ", on request"
	case e.Background != "":
		out.Detail, out.Background = out.Detail+": "+e.Background, true
	case e.BeforeUp:
		out.Detail += ", before it was up"
	}
	if e.Remark != "" {
		out.Detail += ": " + e.Remark
	}
	if e.Hooks != "" {
		out.Detail += "; " + e.Hooks
	}
	out.Detail = sanitizeText(out.Detail)
	out.Word, out.Because = tree.Verdict(sanitizeText(e.Word)), sanitizeText(e.Because)
	out.Wrote = joinLastLines(e.Tail)
	return out
}

func oomKindOf(e Event) tree.OOM {
	switch {
	case !e.OutOfMemory || e.Kind != runner.Exited:
		return ""
	case e.AtLimit:
		return tree.OOMLimit
	}
	return tree.OOMMachine
}

// joinLastLines joins the last lines of a program's output into one line. It drops earlier lines first,
// because the last line usually says what is wrong.
func joinLastLines(tail string) string {
	var lines []string
	size := 0
	for _, line := range slices.Backward(strings.Split(strings.ToValidUTF8(tail, "?"), "\n")) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		size += len(line)
		if len(lines) == maxLines || len(lines) > 0 && size > maxWrote {
			break
		}
		lines = append(lines, line)
	}
	slices.Reverse(lines)
	return sanitizeText(strings.Join(lines, " | "))
}

// reportMoveRequest reports that a running child asks to be moved, unless it is being stopped.
func (a *Agent) reportMoveRequest(ref tree.Ref, l *life, e Event) {
	if l.stopping {
		return
	}
	a.out.add(tree.ChildEvent{
		Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventAsked, PID: e.PID, Restarts: l.local.count,
		Word: tree.Verdict(sanitizeText(e.Word)), Because: sanitizeText(e.Because),
	})
}

// startFailedEvent returns the event for a life that could not be started.
func startFailedEvent(ref tree.Ref, why string) tree.ChildEvent {
	return tree.ChildEvent{
		Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventCrashed, Detail: sanitizeText(why),
	}
}

// unknownLifeExitEvent returns the exit event for a life that does not run here.
func unknownLifeExitEvent(ref tree.Ref, why string) tree.ChildEvent {
	return tree.ChildEvent{
		Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventExited,
		Reason: tree.ExitKilled, Detail: why,
	}
}

// sanitizeText makes text safe for a session: valid UTF-8 of limited length. A program's text may
// contain anything.
func sanitizeText(s string) string { return clipAsUTF8(s, maxDetail) }

// clipAsUTF8 returns s as valid UTF-8, cut after maxBytes.
func clipAsUTF8(s string, maxBytes int) string {
	return message.Clip(strings.ToValidUTF8(s, "?"), maxBytes)
}
