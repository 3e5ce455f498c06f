package judge

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/decide/verdict"
)

// wakingRelays has no traffic. Only the instance saas/t/n0 answers, and the others are still waking.
type wakingRelays struct{}

func (wakingRelays) Traffic(context.Context, string) map[string]*site.Report { return nil }

func (wakingRelays) Probe(_ context.Context, p site.Probe) site.Reply {
	if p.Instance == "saas/t/n0" {
		return site.Reply{Status: 200}
	}
	return site.Reply{}
}

func TestBaselineOfAPoolAsksOnlyAFewNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := &treeState{Routes: []site.Route{{Host: "*.saas.test", Named: true, Address: "saas/t:http"}}}
		for i := range 1000 {
			state.Workers = append(state.Workers, verdict.Worker{Path: fmt.Sprint("saas/t/n", i), Child: "saas/t"})
		}
		if asked := len(state.listProbedURLs()); asked != maxProbedNames {
			t.Errorf("%d names are asked", asked)
		}
		state.canSleep = map[string]bool{"saas/t": true}
		const want = "[{*.saas.test saas/t/n0:http 200} {*.saas.test saas/t/n1:http 404}]"
		if got := fmt.Sprint(New(nil, wakingRelays{}, nil).measureBaseline(t.Context(), state).URLs); got != want {
			t.Errorf("the baseline of sleepers is %s, want %s", got, want)
		}
	})
}
