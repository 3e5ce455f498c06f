package apply

import (
	"context"
	"fmt"
	"io"
	"path"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

// maxMigrationLines limits the output that a deploy prints for one run of a migration.
const maxMigrationLines = 1000

// migrationOutput prints the output of the migrations that a deploy runs.
type migrationOutput struct {
	w       io.Writer
	cl      *client.Client
	project *composedeploy.Project
	index   uint64 // of the deploy's log entry
	runs    map[migrationRun]*printedOutput
}

type migrationRun struct {
	path  string
	epoch uint64
}

type printedOutput struct {
	lines      int
	fetchedAt  time.Time
	isComplete bool
}

// printNewLines prints what the migrations of a tree have written since the last call.
func (m *migrationOutput) printNewLines(ctx context.Context, t apitype.TreeStatus) {
	for _, ch := range t.Children {
		if tree.Epoch(ch.Epoch).Index() < m.index || !m.project.IsMigration(path.Base(ch.Path)) {
			continue
		}
		run := migrationRun{ch.Path, ch.Epoch}
		if m.runs[run] == nil {
			m.runs[run] = new(printedOutput)
		}
		printed, hasFinished := m.runs[run], ch.Status == tree.PhaseFinished
		if !printed.isComplete && (hasFinished || ch.PID != 0 && time.Since(printed.fetchedAt) > time.Second) {
			m.printRun(ctx, run, printed)
			printed.fetchedAt, printed.isComplete = time.Now(), hasFinished || printed.lines == maxMigrationLines
		}
	}
}

// printRun prints the new lines of a run. The deploy does not depend on them, so errors in reading them are ignored.
func (m *migrationOutput) printRun(ctx context.Context, run migrationRun, printed *printedOutput) {
	ctx, cancel := context.WithTimeout(ctx, await.QuoteTimeout)
	defer cancel()
	seen := 0
	_ = m.cl.Logs(ctx, run.path, client.LogOptions{Epoch: run.epoch, All: true}, func(l apitype.LogLine) error {
		seen++
		if seen > maxMigrationLines {
			fmt.Fprintf(m.w, "  `selfware-node logs %s` shows the rest\n", run.path)
			return io.EOF
		}
		if seen > printed.lines {
			printed.lines = seen
			fmt.Fprintf(m.w, "  %s | %.*s\n", path.Base(run.path), await.QuotedWidth, show.Clean(l.Text))
		}
		return nil
	})
}
