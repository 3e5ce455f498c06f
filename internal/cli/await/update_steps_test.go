package await

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func TestWaitFollowsAnUpdateOnlyWhileItAdvances(t *testing.T) {
	const file = "{name: shop, update: {deadline: 2m, min_ready: 10s}, children: [{id: a, run: x, grace: 20s}]}"
	const slowFile = "{name: shop, update: {deadline: 2m, min_ready: 0s}, children: [{id: a, run: x, grace: 1m, probe: {exec: x, start_timeout: 9m}}]}"
	stuck := func(r apitype.Rollout) func(int) *apitype.Rollout {
		return func(int) *apitype.Rollout { r.Trying = []string{"shop/a"}; return &r }
	}
	for name, c := range map[string]struct {
		file    string // "" cannot be read
		rollout func(second int) *apitype.Rollout
		seconds int
	}{
		"no update":              {file, func(int) *apitype.Rollout { return nil }, 60},
		"a stuck rollback":       {file, stuck(apitype.Rollout{Status: "reverting", Until: new(time.Time)}), 150},
		"a slow start":           {slowFile, stuck(apitype.Rollout{Status: "reverting"}), 600},
		"a paused child":         {file, stuck(apitype.Rollout{Status: "updating"}), 150},
		"a deadline that moves":  {file, stuck(apitype.Rollout{Status: "updating", Until: new(time.Time)}), 450},
		"the file is unreadable": {"", stuck(apitype.Rollout{Status: "reverting"}), 310},
		"trials in a circle": {file, func(second int) *apitype.Rollout {
			return &apitype.Rollout{Status: "updating", Done: second / 10 % 2, Trying: []string{"shop/a"}}
		}, 160},
		"a slow rollback": {file, func(second int) *apitype.Rollout {
			if second >= 1400 {
				return &apitype.Rollout{Status: "reverted"}
			}
			return &apitype.Rollout{Status: "reverting", Done: second / 140, Trying: []string{"shop/a"}}
		}, 1460},
	} {
		synctest.Test(t, func(t *testing.T) {
			steps := newUpdateSteps(time.Minute, nil, func(context.Context, string) (tree.Spec, error) {
				if c.file == "" {
					return tree.Spec{}, errors.New("no answer")
				}
				return spec.Parse("shop.yaml", []byte(c.file))
			})
			second := 0
			for end := 60; second < min(end, 9999); second++ {
				if steps.isAdvancing(t.Context(), apitype.TreeStatus{Name: "shop", Revision: 2, Rollout: c.rollout(second)}) {
					end = second + 60
				}
				wait.Sleep(t.Context(), time.Second)
			}
			if second != c.seconds && second != c.seconds-1 {
				t.Errorf("%s: the wait ends after %d s, want %d", name, second, c.seconds)
			}
		})
	}
}
