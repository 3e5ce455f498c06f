package move

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/view"
)

// volumeHistory gives the next state of one volume at each poll. The last state stays. Its node has no children.
type volumeHistory []apitype.Volume

func (h *volumeHistory) Volumes(context.Context) ([]apitype.Volume, error) {
	now := (*h)[0]
	if len(*h) > 1 {
		*h = (*h)[1:]
	}
	return []apitype.Volume{now}, nil
}

// Problems reports that a command uses the volume a/busy.
func (*volumeHistory) Problems(ctx context.Context) (view.Overview, error) {
	inUse := view.Problem{ID: "volume_in_use:a/busy", Headline: "it waits for `exec --new`", Cause: "exit it"}
	return view.Overview{Problems: []view.Problem{inUse}}, ctx.Err()
}

func (*volumeHistory) Status(context.Context) (apitype.Status, error) {
	return apitype.Status{Cluster: apitype.ClusterStatus{Level: 2}}, nil
}

func (*volumeHistory) Leaving(context.Context, string) ([]apitype.Leaving, error) { return nil, nil }

func TestMoveAndDrainFollowAVolume(t *testing.T) {
	home := apitype.Volume{Name: "a/data", Node: "n1", User: "a/db", Status: "ready"}
	moving, moved, failed, failedAgain := home, home, home, home
	moving.Status, moving.Transfer = "moving", &apitype.VolumeTransfer{To: "n2", Phase: "copying", Pass: 1, Estimate: 40 * time.Second, Hold: 30 * time.Second}
	moved.Node = "n2"
	failed.Failure, failed.Stays = &apitype.VolumeFailure{Why: "no space", Count: 1}, "its last move failed: no space"
	failedAgain.Failure, failedAgain.Stays = &apitype.VolumeFailure{Why: "n2 is not running", Count: 2}, "its last move failed: n2 is not running"
	reworded := failed
	reworded.Stays, reworded.AwaitsRetry = "other words", true
	busy, busyMoving := home, moving
	busy.Name, busyMoving.Name = "a/busy", "a/busy"
	longCopy := slices.Repeat(volumeHistory{moving}, int(3*time.Minute/await.PollInterval))
	for _, c := range []struct {
		name      string
		drain     bool
		history   volumeHistory
		want      []string
		wantError string
	}{
		{"a copy outlasts the default timeout", false, slices.Concat(volumeHistory{home}, longCopy, volumeHistory{moved}),
			[]string{"copying volume a/data from n1 to n2", "downtime of a/db: about 40s", "held for only 30s", "volume a/data is on n2"}, ""},
		{"a move fails", false, volumeHistory{home, moving, failed}, nil, "the volume a/data stays on n1: no space"},
		{"a move is cancelled", false, volumeHistory{home, moving, home}, nil, "the move was cancelled"},
		{"a drain waits for a retry", true, volumeHistory{reworded, reworded, moving, moved}, []string{"is on n2\nn1 is drained"}, ""},
		{"a drain fails", true, volumeHistory{failed, moving, failedAgain}, nil, "still has these volumes:\na/data: its last move failed: n2 is not running"},
		{"a drain times out", true, volumeHistory{home}, nil, "the volume a/data is still on n1"},
		{"a command holds up a drain", true, volumeHistory{busy}, nil, "it waits for `exec --new`: exit it"},
		{"a command holds up a move", false, volumeHistory{busyMoving}, nil, "it waits for `exec --new`: exit it"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				out, err := followVolume(t, &c.history, c.drain)
				if (err != nil) != (c.wantError != "") || err != nil && !strings.Contains(err.Error(), c.wantError) {
					t.Errorf("got the error %v, want %q", err, c.wantError)
				}
				for _, want := range c.want {
					if strings.Count(out, want) != 1 {
						t.Errorf("%q is not once in\n%s", want, out)
					}
				}
			})
		})
	}
}

func followVolume(t *testing.T, history *volumeHistory, drain bool) (string, error) {
	var out strings.Builder
	action := func(c *cli.Context) error {
		f, err := newVolumeFollower(c, history, func(apitype.Volume) bool { return true })
		if err != nil {
			return err
		}
		ctx, cancel := f.withTimeout(c, time.Minute)
		defer cancel()
		if drain {
			return (&drainFollower{cl: history, out: &out, node: "n1", volumes: f}).follow(ctx)
		}
		return f.waitUntilMoved(ctx, "")
	}
	app := cli.App{Action: action, Writer: &out, ErrWriter: &out, HideHelp: true, ExitErrHandler: func(*cli.Context, error) {}}
	err := app.RunContext(t.Context(), []string{"test"})
	return out.String(), err
}
