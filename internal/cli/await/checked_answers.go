package await

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/tree"
)

// hasRestartedSite reports whether a worker that serves a URL has started since the log entry at index. If the URLs cannot be
// read, it assumes so.
func hasRestartedSite(ctx context.Context, cl *client.Client, t apitype.TreeStatus, index uint64) bool {
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	all, err := cl.URLs(ctx)
	return err != nil || slices.ContainsFunc(t.Children, func(ch apitype.ChildStatus) bool {
		isServedBy := func(u apitype.URL) bool { return paths.IsWithin(ch.Path, u.Path) }
		return !ch.Supervisor && tree.Epoch(ch.Epoch).Index() >= index && slices.ContainsFunc(all.URLs, isServedBy)
	})
}

// printCheckedAnswers says on how many answers the success of a tree's update rests.
func printCheckedAnswers(w io.Writer, name string, count int) {
	if count == 0 {
		fmt.Fprintf(w, "the update of %s was accepted without a good answer of its sites: the check was off, or they were new or failed before too\n", name)
		return
	}
	fmt.Fprintf(w, "the update of %s was checked with %s of its sites\n", name, textutil.Count(count, "answer", "answers"))
}
