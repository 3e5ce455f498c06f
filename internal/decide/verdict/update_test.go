package verdict

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// judgeFirstBackend judges the first updated instance behind a site, beside three old ones. statusOf answers the requests.
func judgeFirstBackend(statusBefore int, statusOf func(request int) int) (do Actions) {
	updated := Worker{Path: "shop/php/4", Child: "shop/php"}
	old := Worker{Child: "shop/php", Turn: tree.TurnWaits}
	state := State{
		Routes:  []site.Route{{Host: "shop.test", Address: "shop/web:http"}},
		Workers: []Worker{old, old, old, updated},
		Trials:  []Trial{{Worker: updated, Policy: tree.UpdatePolicy{MinReady: 10 * time.Second}, TimeLeft: time.Hour, IsAwaited: true}},
	}
	u, sent := NewUpdate(&site.Baseline{URLs: []site.AnsweringURL{{Key: "shop.test", Status: statusBefore}}}), 0
	for now := time.Duration(0); now < time.Minute && do.Failure == nil && do.Passes == nil; now += LookInterval {
		do = u.Look(now, state, nil)
		for _, r := range do.Requests {
			sent++
			u.AddReply(r, site.Reply{Status: statusOf(sent)})
		}
	}
	return do
}

func TestOldBackendsHideNoBrokenOne(t *testing.T) {
	for name, c := range map[string]struct {
		fails    func(request int) bool
		isBroken bool
	}{
		"good":                {func(int) bool { return false }, false},
		"one passing error":   {func(i int) bool { return i == 2 }, false},
		"broken":              {func(i int) bool { return i%4 == 0 }, true},
		"broken, chosen late": {func(i int) bool { return i%4 == 0 && i > 8 }, true},
	} {
		do := judgeFirstBackend(200, func(i int) int { return map[bool]int{false: 200, true: 500}[c.fails(i)] })
		if (do.Failure != nil) != c.isBroken || (do.Passes == nil) != c.isBroken {
			t.Errorf("%s: the verdict is %+v", name, do)
		}
	}
}

func TestErrorsAreNotReportedAsCheckedAnswers(t *testing.T) {
	if do := judgeFirstBackend(500, func(int) int { return 500 }); len(do.Passes) != 1 || do.Passes[0].Answers != 0 {
		t.Errorf("the verdict on a site that fails as before is %+v", do)
	}
}
