package secrets

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/tree"
)

// Effects are the workers that use some secrets, by what new values do to them.
type Effects struct {
	restarted []string
	signaled  []string
	later     []string              // jobs, and workers that are paused or not running
	ended     []apitype.ChildStatus // workers whose kept runs end
}

// workerProgram is the status of a worker, with its program from the tree file.
type workerProgram struct {
	status  apitype.ChildStatus
	program *tree.Program
}

// treesOfSecrets returns the names of the trees to which the secrets belong, sorted.
func treesOfSecrets(secrets []string) (names []string) {
	for _, secret := range secrets {
		names = append(names, tree.TreeName(secret))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// FetchWorkers returns the workers of the trees to which the secrets belong.
func FetchWorkers(ctx context.Context, cl *client.Client, secrets []string) (workers []workerProgram, err error) {
	for _, name := range treesOfSecrets(secrets) {
		status, err := cl.Tree(ctx, name)
		if connect.IsNotFound(err) {
			continue // a secret can be set before its tree is applied
		}
		if err != nil {
			return nil, err
		}
		file, err := treefile.Fetch(ctx, cl, name)
		if err != nil {
			return nil, err
		}
		for _, ch := range status.Children {
			if child := treefile.FindChild(file, ch.Path); !ch.Supervisor && !ch.Extra && child != nil && child.Program != nil {
				workers = append(workers, workerProgram{ch, child.Program})
			}
		}
	}
	return workers, nil
}

// PredictEffects works out what new values of the secrets do to the workers.
func PredictEffects(workers []workerProgram, secrets []string) (e Effects) {
	var changed []tree.Secret
	for _, name := range secrets {
		changed = append(changed, tree.Secret{Name: name, Version: 1})
	}
	for _, w := range workers {
		ch, path := w.status, show.Clean(w.status.Path)
		uses := slices.ContainsFunc(w.program.UsesSecrets(), func(name string) bool { return slices.Contains(secrets, name) })
		switch {
		case !uses:
		case ch.PID != 0 && w.program.Restarting(changed) == 0:
			e.signaled = append(e.signaled, path)
		case ch.KeptOn != "" && ch.Paused == nil && w.program.Restarting(changed) != 0:
			e.ended = append(e.ended, ch)
		case !ch.HasRun() || ch.Asleep && w.program.Restarting(changed) == 0 || ch.Job != nil || ch.Paused != nil:
			e.later = append(e.later, path)
		default:
			e.restarted = append(e.restarted, path)
		}
	}
	return e
}

// printAffectedWorkers prints a line for each effect, with the workers that it applies to. will is "will"
// or "would".
func (e Effects) printAffectedWorkers(w io.Writer, will string) {
	printPaths := func(effect string, paths []string) {
		if len(paths) > 0 {
			fmt.Fprintf(w, "  %s %s: %s\n", will, effect, strings.Join(paths, ", "))
		}
	}
	printPaths("restart", e.restarted)
	printPaths("receive the on_secret signal", e.signaled)
	printPaths("get the new value at the next start", e.later)
	e.PrintEndedRuns(w, will)
	if len(e.restarted)+len(e.ended) == 0 {
		fmt.Fprintf(w, "  nothing %s restart\n", will)
	}
}

// PrintEndedRuns prints a line for each run on a lost node that the new values end.
func (e Effects) PrintEndedRuns(w io.Writer, will string) {
	for _, ch := range e.ended {
		fmt.Fprintf(w, "  %s %s\n", will, show.Clean(textutil.EndKeptRun(ch.Path, ch.KeptOn)))
	}
}
