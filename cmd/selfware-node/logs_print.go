package main

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/cmd/selfware-node/show"
)

const (
	// maxHeld is how much memory the lines may take that wait to be merged, in bytes.
	maxHeld = 256 << 20
	// heldOverhead is about what a line takes there besides its text.
	heldOverhead = 200
)

var errTooMuchToMerge = fmt.Errorf("cannot merge more than %d MiB of logs: ask for less with -n, --since or --grep, or for one child", maxHeld>>20)

// pathLine is a line in JSON. It has a path if several children may be meant.
type pathLine struct {
	Path string `json:"path,omitempty"`
	api.LogLine
}

// logPrinter prints the lines of any number of logs, also from several goroutines.
type logPrinter struct {
	c *cli.Context

	mu        sync.Mutex
	text      show.Logs
	elsewhere map[string]bool // the paths of which it was said where their output goes
	holding   bool            // lines wait for release
	held      []pathLine
	heldSize  int
}

func newLogPrinter(c *cli.Context) *logPrinter {
	s := style()
	timestamps := c.Bool("timestamps") || s.Person && !c.IsSet("timestamps")
	return &logPrinter{c: c, text: show.Logs{W: c.App.Writer, Style: s, Timestamps: timestamps}, elsewhere: make(map[string]bool)}
}

func (p *logPrinter) add(l pathLine) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.holding {
		return p.print(l)
	}
	if p.heldSize += len(l.Text) + heldOverhead; p.heldSize > maxHeld {
		return errTooMuchToMerge
	}
	p.held = append(p.held, l)
	return nil
}

// release prints the lines that wait, merged by time, and all later ones as they come. The lines of
// one child keep their order, whatever its clock did.
func (p *logPrinter) release() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	held := p.held
	p.holding, p.held = false, nil
	order, times, latest := make([]int, len(held)), make([]int64, len(held)), make(map[string]int64)
	for i, l := range held {
		latest[l.Path] = max(latest[l.Path], l.Time.UnixMicro())
		order[i], times[i] = i, latest[l.Path]
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(times[a], times[b]), a-b) })
	for _, i := range order {
		if err := p.print(held[i]); err != nil {
			return err
		}
	}
	return nil
}

func (p *logPrinter) print(l pathLine) error {
	if p.c.Bool("json") {
		if p.text.PathWidth == 0 {
			l.Path = ""
		}
		return printLine(p.c, l)
	}
	if l.Event == api.LogElsewhere && !p.text.Timestamps && !p.elsewhere[l.Path] {
		p.elsewhere[l.Path] = true
		fmt.Fprintf(p.c.App.ErrWriter, "%s: %s, as its key `log` says\n", show.Clean(l.Path), show.Clean(l.Text))
	}
	return p.text.Print(l.Path, l.LogLine)
}
