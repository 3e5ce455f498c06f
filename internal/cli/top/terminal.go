package top

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/term"

	"github.com/selfware/selfware/internal/cli/tty"
)

// enterModes and leaveModes switch the alternate screen, the cursor, line wrapping and bracketed paste.
const (
	enterModes = "\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[?2004h"
	leaveModes = "\x1b[m\x1b[H\x1b[J\x1b[?2004l\x1b[?7h\x1b[?25h\x1b[?1049l"
	// resetModes undoes what a killed program may have left: colors, a character set, insert mode, a scrolling region,
	// application keys, and reports of the mouse and the focus.
	resetModes = "\x1b[m\x1b(B\x0f\x1b[4l\x1b[r\x1b[?1l\x1b>\x1b[?1000;1002;1003;1004;1006l"
	// escapeWait is how long to wait for the rest of an escape sequence.
	escapeWait = 50 * time.Millisecond
)

type terminal struct {
	in, out *os.File
	saved   *term.State
	shown   []string
}

// enterRawMode puts the terminal into raw mode and switches to the alternate screen. It may be called
// again, and then causes a full repaint.
func (t *terminal) enterRawMode() error {
	was, err := term.MakeRaw(int(t.in.Fd()))
	if err != nil {
		return fmt.Errorf("cannot set up the terminal: %w", err)
	}
	t.shown = nil
	if t.saved == nil {
		t.saved = was
		_, err = t.out.WriteString(enterModes)
	}
	return err
}

// restore undoes enterRawMode. It ignores errors, which occur only if the terminal is gone.
func (t *terminal) restore() {
	if t.saved != nil {
		_, _ = t.out.WriteString(leaveModes)
		_ = term.Restore(int(t.in.Fd()), t.saved)
		t.saved = nil
	}
}

// showNormalScreen leaves the alternate screen but not raw mode, and prints a heading. If the terminal is gone,
// readInput reports that.
func (t *terminal) showNormalScreen(heading string) {
	_, _ = t.out.WriteString(leaveModes + "\r\n" + escapeInvisible(heading) + "\r\n")
}

// showAlternateScreen undoes showNormalScreen, and causes a full repaint.
func (t *terminal) showAlternateScreen() {
	_, _ = t.out.WriteString("\r\n" + enterModes + resetModes)
	t.shown = nil
}

// suspendProcess does what Ctrl-Z does outside raw mode.
func (t *terminal) suspendProcess() error {
	t.restore()
	return errors.Join(tty.Suspend(), t.enterRawMode())
}

// terminalSizeOr returns the size of the terminal f, or the given size if f has none.
func terminalSizeOr(f *os.File, width, height int) (int, int) {
	if w, h, err := term.GetSize(int(f.Fd())); err == nil && w > 0 && h > 0 {
		return w, h
	}
	return width, height
}

// paintChangedLines writes the lines that differ from those on the screen.
func (t *terminal) paintChangedLines(lines []string) (err error) {
	var b strings.Builder
	for i, text := range lines {
		if i >= len(t.shown) || t.shown[i] != text {
			fmt.Fprintf(&b, "\x1b[%dH\x1b[K%s", i+1, text)
		}
	}
	t.shown = lines
	if b.Len() > 0 {
		_, err = t.out.WriteString(b.String())
	}
	return err
}

// readInput sends the terminal's input to a channel until ctx ends or the terminal is gone. If nothing follows an ESC
// for a while, it sends "". It waits before it reads, because a blocking read could not be interrupted, and non-blocking
// mode would also affect the user's shell, which shares the file's flags.
func (t *terminal) readInput(ctx context.Context, input chan<- string) error {
	woken, wake, err := os.Pipe()
	if err != nil {
		return err
	}
	defer woken.Close()
	context.AfterFunc(ctx, func() { wake.Close() })
	descriptors := []int{int(t.in.Fd()), int(woken.Fd())}
	var data string
	for buf := make([]byte, 4096); ; {
		wait := time.Duration(-1)
		if strings.HasSuffix(data, "\x1b") {
			wait = escapeWait
		}
		ready, err := tty.WaitForInput(wait, descriptors...)
		n := 0
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, syscall.EINTR):
			continue
		case ready:
			n, err = io.ReadAtLeast(t.in, buf, 1)
		}
		if err != nil {
			return err
		}
		data = string(buf[:n])
		select {
		case input <- data:
		case <-ctx.Done():
		}
	}
}
