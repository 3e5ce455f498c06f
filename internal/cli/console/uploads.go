package console

import (
	"context"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/remote/upload"
)

// UploadProgress shows the progress of a transfer of files, but only on a terminal: a log gets the summary.
type UploadProgress struct {
	C    *cli.Context
	line *progress.Wait // nil until there is something to show
}

// Update shows what the transfer is waiting for.
func (p *UploadProgress) Update(waitingFor string) {
	switch {
	case p.line != nil:
		p.line.For(waitingFor)
	case IsTerminal(os.Stderr):
		p.line = progress.Begin(p.C.Context, waitingFor)
	default:
		p.line = progress.Begin(context.Background(), waitingFor) // this context has no display
	}
}

// End removes the line of progress.
func (p *UploadProgress) End() {
	if p.line != nil {
		p.line.End()
		p.line = nil
	}
}

// WarnAboutFetches names the nodes that could not fetch uploaded files.
func WarnAboutFetches(c *cli.Context, result upload.Result) {
	const most = 5
	for _, failure := range result.Failures[:min(len(result.Failures), most)] {
		fmt.Fprintln(c.App.ErrWriter, "warning: "+show.Clean(failure))
	}
	if more := len(result.Failures) - most; more > 0 {
		fmt.Fprintf(c.App.ErrWriter, "warning: %d more nodes do not have the files yet\n", more)
	}
}
