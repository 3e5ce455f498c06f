package problems

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/preview"
	"github.com/selfware/selfware/view"
)

func TestOnlyTokensForMoreThanTwoWeeksAreWarnings(t *testing.T) {
	const day = 24 * time.Hour
	lifetimes := map[time.Duration]view.Severity{7 * day: view.Note, 14 * day: view.Note, 14*day + time.Minute: view.Watch, 90 * day: view.Watch}
	for _, level := range []int{4, 5, fsm.MaxLevel} {
		for lifetime, want := range lifetimes {
			w := newWorldAt(t, level)
			for range 2 { // the second token replaces the first
				w.Clock += 30 * day
				w.do(fmt.Sprint("token ci ", w.Clock+lifetime))
			}
			w.Clock += lifetime - day
			w.do("use-tokens ci")
			if problems := w.overview().Problems; len(problems) != 1 || problems[0].Severity != want {
				t.Errorf("a token of level %d for %v: got %+v, want the severity %v", level, lifetime, problems, want)
			}
		}
	}
}

func TestOldWeeklyTokenIsNoWarningWithoutItsEvent(t *testing.T) {
	w := newWorldAt(t, 4)
	w.Clock += 1000 * time.Hour
	w.do("token ci 1168h")
	other := access.Grant{Name: "other", Role: access.View, Local: true}
	put := []fsm.Command{{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &other}}}
	for range fsm.MaxRecords / 64 {
		_, err := preview.NewSimulation(w.M, w.Clock).ApplyEntry(slices.Repeat(put, 64))
		w.must(err)
	}
	if problems := w.overview().Problems; len(problems) != 1 || problems[0].Severity != view.Note {
		t.Errorf("got %+v, want one note", problems)
	}
}
