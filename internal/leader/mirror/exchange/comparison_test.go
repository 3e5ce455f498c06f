package exchange

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

func TestComparisonsTakeTurnsOnEachNode(t *testing.T) {
	e := New("leader", nil, nil, nil)
	report := func(node string, r steps.Report) { e.reports[node] = timedReports{[]steps.Report{r}, time.Now()} }
	expectTurn := func(when string, id uint64, standby string, want bool) {
		t.Helper()
		if got := e.takeComparisonTurn(id, "home", standby); got != want {
			t.Errorf("%s, the turn of mirror %d is %v, want %v", when, id, got, want)
		}
	}
	report("a", steps.Report{ID: 1, IsComparisonDue: true})
	report("b", steps.Report{ID: 2, IsComparisonDue: true})
	expectTurn("before the home has reported", 1, "a", false)
	report("home", steps.Report{ID: 1})
	expectTurn("at first", 1, "a", true)
	expectTurn("before the first comparison is reported", 2, "b", false)
	clear(e.turns)
	report("home", steps.Report{ID: 1, IsComparing: true})
	expectTurn("under a new leader", 2, "b", false)
	report("home", steps.Report{ID: 1})
	expectTurn("after the first comparison", 2, "b", true)
}
