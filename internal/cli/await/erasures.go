package await

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
)

// ErasureTimeout is how long a command waits for an erasure by default. restic may have to rewrite parts of the repository.
const ErasureTimeout = 10 * time.Minute

// Erased waits until the erasures that isAwaited selects have ended. It fails, and names the places that are left, when only
// unreachable places are left or the timeout has passed. It keeps asking across a change of leader.
func Erased(ctx context.Context, cl *client.Client, timeout time.Duration, isAwaited func(apitype.Erasure) bool) error {
	waiting := progress.Begin(ctx, "the erasure")
	defer waiting.End()
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var left []apitype.PendingPlace
	for {
		all, err := cl.Erasures(limited)
		if err == nil {
			left = listErasurePlaces(all, isAwaited)
			if len(left) == 0 {
				return nil
			}
			i := slices.IndexFunc(left, func(p apitype.PendingPlace) bool { return !p.Unreachable })
			if i < 0 {
				return unfinishedErasureError(left)
			}
			waiting.For("the erasure of " + show.Clean(left[i].What))
		}
		switch {
		case wait.Sleep(limited, PollInterval):
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case len(left) == 0:
			return errors.Join(errors.New("cannot tell whether the erasure has finished; it continues by itself"), err)
		default:
			return unfinishedErasureError(left)
		}
	}
}

func listErasurePlaces(all []apitype.Erasure, isAwaited func(apitype.Erasure) bool) (places []apitype.PendingPlace) {
	for _, e := range all {
		for _, place := range e.Places {
			if isAwaited(e) && !slices.Contains(places, place) {
				places = append(places, place)
			}
		}
	}
	return places
}

func unfinishedErasureError(left []apitype.PendingPlace) error {
	lines := []string{"the erasure is not finished. It has not reached:"}
	for _, place := range left {
		lines = append(lines, show.Clean(strings.TrimSuffix("  "+place.What+": "+place.Why, ": ")))
	}
	return errors.New(strings.Join(append(lines, "The cluster finishes it as soon as it can, and `selfware-node status` lists what holds it up."), "\n"))
}
