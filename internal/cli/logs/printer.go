package logs

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
)

const (
	// maxBufferedBytes limits the memory of the lines that wait to be merged.
	maxBufferedBytes = 256 << 20
	// bufferedLineOverhead is about how many bytes a buffered line takes besides its text.
	bufferedLineOverhead = 200
)

var errTooMuchToMerge = fmt.Errorf("cannot merge more than %d MiB of logs: select fewer lines with -n, --since or --grep, or name a single child and its --node", maxBufferedBytes>>20)

// pathLine is a log line with the path of its child. In JSON the path appears only if the command may
// print several children.
type pathLine struct {
	Path string `json:"path,omitempty"`
	apitype.LogLine
	earlierNode string // the node that has the line; "" for the node where the child runs or last ran
}

// logPrinter prints the lines of any number of logs, also from several goroutines.
type logPrinter struct {
	c   *cli.Context
	opt client.LogOptions

	mu             sync.Mutex
	text           show.Logs
	notedElsewhere map[string]bool // paths for which the notice that their output goes elsewhere was printed
	buffering      bool            // lines are buffered until flushMerged
	buffered       []pathLine
	bufferedBytes  int
}

func newLogPrinter(c *cli.Context, opt client.LogOptions) *logPrinter {
	s := console.Style()
	timestamps := c.Bool("timestamps") || s.Person && !c.IsSet("timestamps")
	return &logPrinter{c: c, opt: opt, text: show.Logs{W: c.App.Writer, Style: s, Timestamps: timestamps}, notedElsewhere: make(map[string]bool)}
}

func (p *logPrinter) printOrBuffer(l pathLine) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.buffering {
		return p.printLine(l)
	}
	p.bufferedBytes += len(l.Text) + bufferedLineOverhead
	if p.bufferedBytes > maxBufferedBytes {
		return errTooMuchToMerge
	}
	p.buffered = append(p.buffered, l)
	return nil
}

// flushMerged prints the buffered lines, merged by time, and turns buffering off. The lines of one child
// on one node keep their order, even if the clock jumped back.
func (p *logPrinter) flushMerged() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	held := p.buffered
	p.buffering, p.buffered = false, nil
	order, times, latest := make([]int, len(held)), make([]int64, len(held)), make(map[[2]string]int64)
	for i, l := range held {
		log := [2]string{l.Path, l.earlierNode}
		latest[log] = max(latest[log], l.Time.UnixMicro())
		order[i], times[i] = i, latest[log]
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(times[a], times[b]), a-b) })
	sorted := make([]pathLine, len(held))
	for to, from := range order {
		sorted[to] = held[from]
	}
	for _, l := range keepLastLines(sorted, p.opt) {
		if err := p.printLine(l); err != nil {
			return err
		}
	}
	return nil
}

func (p *logPrinter) printLine(l pathLine) error {
	if p.c.Bool("json") {
		if p.text.PathWidth == 0 {
			l.Path = ""
		}
		return console.PrintJSONLine(p.c, l)
	}
	if l.Event == apitype.LogElsewhere && !p.text.Timestamps && !p.notedElsewhere[l.Path] {
		p.notedElsewhere[l.Path] = true
		fmt.Fprintf(p.c.App.ErrWriter, "%s: %s, because of the key `log` in its tree file\n", show.Clean(l.Path), show.Clean(l.Text))
	}
	if l.Event != "" && l.earlierNode != "" { // each node counts the runs from 1
		l.Text += " (on " + l.earlierNode + ")"
	}
	return p.text.Print(l.Path, l.LogLine)
}
