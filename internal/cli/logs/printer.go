package logs

import (
	"encoding/json"
	"fmt"
	"sync"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
)

// pathLine is a log line with the path of its child. In JSON the path appears only if the command may
// print several children.
type pathLine struct {
	Path string `json:"path,omitempty"`
	apitype.LogLine
	earlierNode string // the node that has the line; "" for the node where the child runs or last ran
}

// logPrinter prints the lines of any number of logs, also from several goroutines.
type logPrinter struct {
	c      *cli.Context
	opt    client.LogOptions
	output *batchedOutput

	mu             sync.Mutex
	text           show.Logs
	json           *json.Encoder   // nil without --json
	notedElsewhere map[string]bool // paths for which the notice that their output goes elsewhere was printed
	buffering      bool            // lines are buffered until flushMerged
	buffered       mergeBuffer
}

func newLogPrinter(c *cli.Context, opt client.LogOptions, output *batchedOutput) *logPrinter {
	s := console.Style()
	timestamps := c.Bool("timestamps") || s.Person && !c.IsSet("timestamps")
	p := &logPrinter{c: c, opt: opt, output: output, text: show.Logs{W: output, Style: s, Timestamps: timestamps}, notedElsewhere: make(map[string]bool)}
	if c.Bool("json") {
		p.json = console.NewJSONEncoder(output)
	}
	return p
}

func (p *logPrinter) printOrBuffer(l pathLine) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.buffering {
		return p.buffered.add(l)
	}
	return p.printLine(l)
}

// flushMerged prints the buffered lines, merged by time, and turns buffering off.
func (p *logPrinter) flushMerged() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.buffering = false
	for _, l := range keepLastLines(p.buffered.takeMerged(), p.opt) {
		if err := p.printLine(l.expand()); err != nil {
			return err
		}
	}
	return p.output.flush()
}

func (p *logPrinter) printLine(l pathLine) error {
	if p.json != nil {
		if p.text.PathWidth == 0 {
			l.Path = ""
		}
		return p.json.Encode(l)
	}
	if l.Event == apitype.LogMissing {
		err := p.output.flush() // earlier lines come before the warning
		fmt.Fprintf(p.c.App.ErrWriter, "warning: lines of %s may be missing: %s\n", show.Clean(l.Path), show.Clean(l.Text))
		return err
	}
	if l.Event == apitype.LogElsewhere && !p.text.Timestamps && !p.notedElsewhere[l.Path] {
		p.notedElsewhere[l.Path] = true
		_ = p.output.flush() // earlier lines come before the notice; the next write returns an error again
		fmt.Fprintf(p.c.App.ErrWriter, "%s: %s, because of the key `log` in its tree file\n", show.Clean(l.Path), show.Clean(l.Text))
	}
	if l.Event != "" && l.earlierNode != "" { // each node counts the runs from 1
		l.Text += " (on " + l.earlierNode + ")"
	}
	return p.text.Print(l.Path, l.LogLine)
}
