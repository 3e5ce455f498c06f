package top

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/api/client"
)

const (
	refreshEvery = time.Second
	// Once lists onceRows children. It uses onceWidth columns unless it prints to a terminal.
	onceRows, onceWidth = 40, 132
)

// Config says what to show, and where.
type Config struct {
	Client *client.Client
	// By is recorded as the author of actions.
	By              string
	ReadOnly, Color bool
	In, Out         *os.File
}

// loadFirstScreen returns a model with the data for the first screen. It fails if the node does not
// answer. Later requests only show such a failure on the screen.
func loadFirstScreen(ctx context.Context, cfg Config, width, height int) (*model, error) {
	m := newModel(cfg.ReadOnly)
	m.width, m.height = width, height
	o, c, err := fetchContent(ctx, cfg.Client, m.currentQuery(), nil)
	m.applyContent(m.currentScreen(), o, c, err)
	return m, err
}

// Once prints the first screen, with the details of every problem.
func Once(ctx context.Context, cfg Config, w io.Writer) error {
	width, _ := terminalSizeOr(cfg.Out, onceWidth, 0)
	m, err := loadFirstScreen(ctx, cfg, max(width, minWidth), onceRows)
	if err != nil {
		return err
	}
	m.once = true
	_, err = fmt.Fprintln(w, strings.Join(m.renderFrame(cfg.Color), "\n"))
	return err
}

// session is the state of one call of Run. Only its event loop touches the model. Other goroutines send
// functions to the loop through results.
type session struct {
	cfg     Config
	m       *model
	term    terminal
	workers sync.WaitGroup
	results chan func()
	signals <-chan os.Signal
	input   chan string
	decoder keyDecoder
	err     error // ends the session when set

	state, log pollState
}

// pollState tracks a request that is repeated, with at most one in progress.
type pollState struct{ busy, due bool }

// Run shows the cluster until the user quits or ctx ends. It restores the terminal before it returns.
func Run(ctx context.Context, cfg Config) error {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, syscall.SIGWINCH, syscall.SIGCONT, syscall.SIGQUIT, syscall.SIGABRT)
	defer signal.Stop(signals)
	width, height := terminalSizeOr(cfg.Out, 80, 24)
	m, err := loadFirstScreen(ctx, cfg, width, height)
	if err != nil {
		return err
	}
	s := &session{
		cfg: cfg, m: m, term: terminal{in: cfg.In, out: cfg.Out},
		results: make(chan func()), signals: signals, input: make(chan string),
	}
	defer s.workers.Wait()
	defer s.term.restore()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := s.term.enterRawMode(); err != nil {
		return err
	}
	s.runInBackground(ctx, func() func() {
		err := s.term.readInput(ctx, s.input)
		return func() { s.err = fmt.Errorf("cannot read the terminal: %w", err) }
	})
	s.runEventLoop(ctx)
	if d := m.dialog; d != nil && d.stage == sending {
		return fmt.Errorf("top exited before the answer to `%s` arrived: it may or may not have been done", escapeInvisible(d.action.CommandLine()))
	}
	return s.err
}

func (s *session) runEventLoop(ctx context.Context) {
	tick := time.NewTicker(refreshEvery)
	defer tick.Stop()
	for changed := true; s.err == nil && !s.m.quit; {
		if changed {
			s.m.clampCursor()
			if s.err = s.term.paintChangedLines(s.m.renderFrame(s.cfg.Color)); s.err != nil {
				return
			}
		}
		s.startDueRequests(ctx)
		changed = true
		input := s.input
		if s.m.isShellStarting() && len(s.m.shell.typedAhead) >= maxTypedAhead {
			input = nil
		}
		select {
		case <-ctx.Done():
			s.err = context.Cause(ctx)
		case <-tick.C:
			s.state.due, s.log.due, changed = true, true, false
		case apply := <-s.results:
			apply()
		case data := <-input:
			s.handleInput(data)
		case sig := <-s.signals:
			s.handleSignal(sig)
		}
	}
}

func (s *session) handleSignal(sig os.Signal) {
	s.resetTerminal()
	if sig == syscall.SIGQUIT || sig == syscall.SIGABRT {
		s.err = fmt.Errorf("ended by signal (%v)", sig)
	}
}

func (s *session) resetTerminal() {
	s.err = s.term.enterRawMode()
	s.m.width, s.m.height = terminalSizeOr(s.cfg.Out, s.m.width, s.m.height)
}

// handleInput decodes input byte by byte, because everything after the key that opens a shell belongs to the shell.
func (s *session) handleInput(data string) {
	if data == "" {
		s.handleKeys(s.decoder.decodeInput(""))
	}
	for data != "" {
		if s.m.isShellStarting() {
			data = s.m.keepInputForShell(data)
			continue
		}
		s.handleKeys(s.decoder.decodeInput(data[:1]))
		data = data[1:]
	}
}

func (s *session) handleKeys(keys []key) {
	was := s.m.currentScreen()
	for i := 0; i < len(keys) && !s.m.quit && s.err == nil; i++ {
		switch keys[i].name {
		case "ctrl-z":
			s.err = s.term.suspendProcess()
		case "ctrl-l":
			s.resetTerminal()
		default:
			s.m.handleKey(keys[i])
		}
	}
	s.state.due = s.state.due || s.m.currentScreen() != was
}

// startDueRequests starts a request for each piece of data that the model lacks or must refresh, and for
// a shell or the action of a dialog.
func (s *session) startDueRequests(ctx context.Context) {
	m, screen := s.m, s.m.currentScreen()
	if q, had := m.currentQuery(), screen.events; !s.state.busy && (s.state.due || q != screen.asked) {
		s.state = pollState{busy: true}
		s.runInBackground(ctx, func() func() {
			o, c, err := fetchContent(ctx, s.cfg.Client, q, had)
			return func() { s.state.busy = false; m.applyContent(screen, o, c, err) }
		})
	}
	mayFetchLog := screen.showsLog() && m.connectionError == "" && !s.log.busy
	if q := m.currentLogQuery(); mayFetchLog && (s.log.due && !q.whole || q != screen.log.asked) {
		s.log = pollState{busy: true}
		s.runInBackground(ctx, func() func() {
			out := fetchLog(ctx, s.cfg.Client, q)
			return func() { s.log.busy = false; screen.applyLog(out) }
		})
	}
	if m.shell != nil && m.shell.cancel == nil {
		s.startShell(ctx, m.shell)
	}
	if d := m.dialog; d != nil && !d.busy && (d.stage == awaitingDryRun || d.stage == sending) {
		d.busy = true
		if d.stage == awaitingDryRun {
			d.key = rand.Text()
		}
		asked := *d
		s.runInBackground(ctx, func() func() {
			o := runDialogRequest(ctx, s.cfg, asked)
			return func() { s.state.due = true; m.applyActionResult(d, o) }
		})
	}
}

// runInBackground runs work in a goroutine, and has the event loop call the function that work returns.
// A panic is also passed to the loop, so that the terminal is restored.
func (s *session) runInBackground(ctx context.Context, work func() func()) {
	s.workers.Go(func() {
		defer func() {
			if v := recover(); v != nil {
				stack := debug.Stack()
				s.sendToLoop(ctx, func() { panic(fmt.Sprintf("%v\n%s", v, stack)) })
			}
		}()
		s.sendToLoop(ctx, work())
	})
}

func (s *session) sendToLoop(ctx context.Context, apply func()) {
	select {
	case s.results <- apply:
	case <-ctx.Done():
	}
}
