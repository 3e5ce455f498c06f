package top

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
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
	// Once lists so many children, in this width unless it prints to a terminal.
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

// load returns the first screen. Only for that one is it an error if the node does not answer.
func load(ctx context.Context, cfg Config, width, height int) (*model, error) {
	m := newModel(cfg.ReadOnly)
	m.width, m.height = width, height
	o, c, err := fetch(ctx, cfg.Client, m.query(), nil)
	if hasStatus(err, http.StatusNotFound) {
		return nil, errors.New("cannot get the list of problems: the node is too old for top, or this is no selfware API; try `selfware-node status`")
	}
	m.take(m.screen(), o, c, err)
	return m, err
}

// Once prints the first screen, with the details of every problem.
func Once(ctx context.Context, cfg Config, w io.Writer) error {
	width, _ := size(cfg.Out, onceWidth, 0)
	m, err := load(ctx, cfg, max(width, leastWidth), onceRows)
	if err != nil {
		return err
	}
	m.once = true
	_, err = fmt.Fprintln(w, strings.Join(m.frame(cfg.Color), "\n"))
	return err
}

// session is one Run. Only its loop touches the model: other goroutines send it what to do.
type session struct {
	cfg     Config
	m       *model
	term    terminal
	workers sync.WaitGroup
	results chan func()
	err     error // ends it

	state, log poll
}

// poll is a request that is repeated, one at a time.
type poll struct{ busy, due bool }

// Run shows the cluster until the user quits or ctx ends. It leaves the terminal as it was.
func Run(ctx context.Context, cfg Config) error {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, syscall.SIGWINCH, syscall.SIGCONT, syscall.SIGQUIT, syscall.SIGABRT)
	defer signal.Stop(signals)
	width, height := size(cfg.Out, 80, 24)
	m, err := load(ctx, cfg, width, height)
	if err != nil {
		return err
	}
	s := &session{cfg: cfg, m: m, term: terminal{in: cfg.In, out: cfg.Out}, results: make(chan func())}
	defer s.workers.Wait()
	defer s.term.leave()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := s.term.enter(); err != nil {
		return err
	}
	s.start(ctx, func() func() {
		err := s.term.readKeys(ctx, func(keys []key) { s.send(ctx, func() { s.press(keys) }) })
		return func() { s.err = fmt.Errorf("cannot read the terminal: %w", err) }
	})
	s.loop(ctx, signals)
	if d := m.dialog; d != nil && d.stage == sending {
		return fmt.Errorf("top has ended before the answer to `%s`: it may have been done or not", visible(d.action.CommandLine()))
	}
	return s.err
}

func (s *session) loop(ctx context.Context, signals <-chan os.Signal) {
	tick := time.NewTicker(refreshEvery)
	defer tick.Stop()
	for changed := true; s.err == nil && !s.m.quit; {
		if changed {
			s.m.settle()
			if s.err = s.term.paint(s.m.frame(s.cfg.Color)); s.err != nil {
				return
			}
		}
		s.request(ctx)
		changed = true
		select {
		case <-ctx.Done():
			s.err = context.Cause(ctx)
		case <-tick.C:
			s.state.due, s.log.due, changed = true, true, false
		case apply := <-s.results:
			apply()
		case sig := <-signals:
			if s.redraw(); sig == syscall.SIGQUIT || sig == syscall.SIGABRT {
				s.err = fmt.Errorf("ended by signal (%v)", sig)
			}
		}
	}
}

func (s *session) redraw() {
	s.err = s.term.enter()
	s.m.width, s.m.height = size(s.cfg.Out, s.m.width, s.m.height)
}

func (s *session) press(keys []key) {
	was := s.m.screen()
	for i := 0; i < len(keys) && !s.m.quit && s.err == nil; i++ {
		switch keys[i].name {
		case "ctrl-z":
			s.err = s.term.suspend()
		case "ctrl-l":
			s.redraw()
		default:
			s.m.press(keys[i])
		}
	}
	s.state.due = s.state.due || s.m.screen() != was
}

// request asks for what the model lacks, or has had for too long.
func (s *session) request(ctx context.Context) {
	m, screen := s.m, s.m.screen()
	if q, had := m.query(), screen.events; !s.state.busy && (s.state.due || q != screen.asked) {
		s.state = poll{busy: true}
		s.start(ctx, func() func() {
			o, c, err := fetch(ctx, s.cfg.Client, q, had)
			return func() { s.state.busy = false; m.take(screen, o, c, err) }
		})
	}
	if q := m.logQuery(); screen.showsLog() && m.lost == "" && !s.log.busy && (s.log.due && !q.whole || q != screen.log.asked) {
		s.log = poll{busy: true}
		s.start(ctx, func() func() {
			out := fetchLog(ctx, s.cfg.Client, q)
			return func() { s.log.busy = false; screen.takeLog(out) }
		})
	}
	if d := m.dialog; d != nil && !d.busy && (d.stage == rehearsing || d.stage == sending) {
		if d.busy = true; d.stage == rehearsing {
			d.key = rand.Text()
		}
		asked := *d
		s.start(ctx, func() func() {
			o := ask(ctx, s.cfg, asked)
			return func() { s.state.due = true; m.answered(d, o) }
		})
	}
}

// start does some work beside the loop, and has the loop apply its result. A panic is passed on as
// well, so that the terminal is restored.
func (s *session) start(ctx context.Context, work func() func()) {
	s.workers.Go(func() {
		defer func() {
			if v := recover(); v != nil {
				stack := debug.Stack()
				s.send(ctx, func() { panic(fmt.Sprintf("%v\n%s", v, stack)) })
			}
		}()
		s.send(ctx, work())
	})
}

func (s *session) send(ctx context.Context, apply func()) {
	select {
	case s.results <- apply:
	case <-ctx.Done():
	}
}
