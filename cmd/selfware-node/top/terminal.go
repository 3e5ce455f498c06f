package top

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

// The modes are the alternate screen, the cursor, wrapping and bracketed paste.
const (
	enterModes = "\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[?2004h"
	leaveModes = "\x1b[m\x1b[H\x1b[J\x1b[?2004l\x1b[?7h\x1b[?25h\x1b[?1049l"
	// escapeWait is how many milliseconds the rest of an escape sequence may take.
	escapeWait = 50
)

type terminal struct {
	in, out *os.File
	saved   *term.State
	shown   []string
}

// enter takes over the terminal, also again.
func (t *terminal) enter() error {
	was, err := term.MakeRaw(int(t.in.Fd()))
	if err != nil {
		return fmt.Errorf("cannot set up the terminal: %w", err)
	}
	if t.shown = nil; t.saved == nil {
		t.saved = was
		_, err = t.out.WriteString(enterModes)
	}
	return err
}

// leave restores it. That fails only if it is gone.
func (t *terminal) leave() {
	if t.saved != nil {
		_, _ = t.out.WriteString(leaveModes)
		_ = term.Restore(int(t.in.Fd()), t.saved)
		t.saved = nil
	}
}

// suspend does what Ctrl-Z does outside raw mode. A signal to the own thread stops it before the call returns.
func (t *terminal) suspend() error {
	t.leave()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	return errors.Join(unix.Tgkill(os.Getpid(), unix.Gettid(), unix.SIGTSTP), t.enter())
}

// size returns that of a terminal, or the given one if it has none.
func size(f *os.File, width, height int) (int, int) {
	if w, h, err := term.GetSize(int(f.Fd())); err == nil && w > 0 && h > 0 {
		return w, h
	}
	return width, height
}

// paint sends the lines that have changed.
func (t *terminal) paint(lines []string) (err error) {
	var b strings.Builder
	for i, text := range lines {
		if i >= len(t.shown) || t.shown[i] != text {
			fmt.Fprintf(&b, "\x1b[%dH\x1b[K%s", i+1, text)
		}
	}
	if t.shown = lines; b.Len() > 0 {
		_, err = t.out.WriteString(b.String())
	}
	return err
}

// readKeys blocks until ctx ends or the terminal is gone. It polls: a read could not be interrupted, and
// the shell shares the flags of the file.
func (t *terminal) readKeys(ctx context.Context, take func([]key)) error {
	woken, wake, err := os.Pipe()
	if err != nil {
		return err
	}
	defer woken.Close()
	context.AfterFunc(ctx, func() { wake.Close() })
	fds := []unix.PollFd{{Fd: int32(t.in.Fd()), Events: unix.POLLIN}, {Fd: int32(woken.Fd()), Events: unix.POLLIN}}
	var d decoder
	for buf := make([]byte, 4096); ; {
		wait := -1
		if d.rest == "\x1b" && !d.pasting {
			wait = escapeWait
		}
		n, err := unix.Poll(fds, wait)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, unix.EINTR):
			continue
		case n > 0:
			n, err = io.ReadAtLeast(t.in, buf, 1)
		}
		if err != nil {
			return err
		}
		take(d.feed(string(buf[:n])))
	}
}
