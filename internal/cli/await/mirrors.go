package await

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

// CheckDeployedMirrors prints whether the mirrored volumes of the trees are protected. It returns an error if a conversion
// has failed, because the children then run without what their file asks for.
func CheckDeployedMirrors(c *cli.Context, cl *client.Client, trees []string) error {
	ctx, cancel := context.WithTimeout(c.Context, connect.PreviewTimeout)
	defer cancel()
	volumes, _ := cl.Volumes(ctx) // the deploy itself has succeeded
	return reportMirrors(c.App.Writer, volumes, trees)
}

func reportMirrors(w io.Writer, volumes []apitype.Volume, trees []string) (err error) {
	for _, v := range volumes {
		switch {
		case v.Mirror == nil || v.User == "" || !slices.Contains(trees, tree.TreeName(v.Name)):
		case v.Mirror.ConversionError != "":
			const format = "cannot convert the volume %s, so it keeps its previous form: %s; fix that, and then stop and start its children, such as %s"
			err = errors.Join(err, fmt.Errorf(format, v.Name, show.Clean(v.Mirror.ConversionError), v.User))
		default:
			fmt.Fprintln(w, show.Clean("volume "+v.Name+": "+show.DescribeProtection(v.Mirror)))
		}
	}
	return err
}

// maxConversionStall is how long a conversion may report no progress before it stops extending the timeout of --wait.
const maxConversionStall = 10 * time.Minute

// conversionFollower prints the progress of the conversions that a deploy waits for.
type conversionFollower struct {
	w       io.Writer
	cl      *client.Client
	trees   []string
	askedAt time.Time
	printed map[string]string // by volume
	steps   stepClock
}

func newConversionFollower(w io.Writer, cl *client.Client, trees []string) *conversionFollower {
	return &conversionFollower{w: w, cl: cl, trees: trees, askedAt: time.Now(), printed: make(map[string]string)}
}

// poll asks the cluster every few seconds. It reports whether it has just found a conversion that advances.
func (f *conversionFollower) poll(ctx context.Context) (isConverting bool) {
	if time.Since(f.askedAt) < slowStartInterval {
		return false
	}
	volumes, _ := f.fetchVolumes(ctx) // the next call asks again
	f.askedAt = time.Now()
	for _, v := range volumes {
		if v.Mirror == nil || v.Mirror.Conversion == "" || !slices.Contains(f.trees, tree.TreeName(v.Name)) {
			continue
		}
		if f.printed[v.Name] != v.Mirror.Conversion {
			fmt.Fprintln(f.w, show.Clean("  converting the volume "+v.Name+", "+v.Mirror.Conversion))
		}
		f.printed[v.Name] = v.Mirror.Conversion
		isConverting = f.steps.recordStep(v.Name+" "+v.Mirror.Conversion) || time.Since(f.steps.began) < maxConversionStall
	}
	return isConverting
}

// waitForTreesAndConversions is like w.Settle, and also waits for conversions. w must keep the last status of each tree in latest.
func (f *conversionFollower) waitForTreesAndConversions(ctx context.Context, w show.Wait, latest map[string]apitype.TreeStatus, restartTimeout func()) error {
	if err := w.Settle(ctx, f.trees...); err != nil {
		return err
	}
	if hasWaited, err := f.waitForRemaining(ctx, latest, restartTimeout); err != nil || !hasWaited {
		return err
	}
	return w.Settle(ctx, f.trees...)
}

// waitForRemaining waits for the conversions that go on although their trees have settled, as when a new size retries a conversion
// without an update. It reports whether there were any, and calls restartTimeout while a node works on them.
func (f *conversionFollower) waitForRemaining(ctx context.Context, settled map[string]apitype.TreeStatus, restartTimeout func()) (hasWaited bool, err error) {
	isAwaited := func(v apitype.Volume) bool {
		t, found := settled[tree.TreeName(v.Name)]
		needsOperator := t.Rollout != nil || slices.ContainsFunc(t.Children, func(ch apitype.ChildStatus) bool { return ch.Paused != nil })
		return found && !needsOperator && v.Mirror != nil && v.Mirror.State == tree.MirrorConverting
	}
	for {
		volumes, err := f.fetchVolumes(ctx)
		if !slices.ContainsFunc(volumes, isAwaited) && (err == nil || !hasWaited) {
			return hasWaited, nil
		}
		hasWaited = true
		if f.poll(ctx) {
			restartTimeout()
		}
		if !wait.Sleep(ctx, time.Second) {
			return true, fmt.Errorf("a volume is still being converted, and `selfware-node volumes` shows its progress: %w", context.Cause(ctx))
		}
	}
}

func (f *conversionFollower) fetchVolumes(ctx context.Context) ([]apitype.Volume, error) {
	ctx, cancel := context.WithTimeout(ctx, connect.PreviewTimeout)
	defer cancel()
	return f.cl.Volumes(ctx)
}
