package notify

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/view"
)

// world is a cluster and a receiver on virtual time, as one node sees them.
type world struct {
	t   *testing.T
	n   *Notifier
	now time.Time

	format, state, disk      string
	term                     uint64
	noLeader, standsIn, down bool
	list                     view.Overview
	got                      []string
	reject                   func([]Alert) bool // whether the receiver answers 400
}

func newWorld(t *testing.T, format string) *world {
	w := &world{t: t, format: format, now: time.Unix(1e9, 0)}
	w.restart(1)
	return w
}

func (w *world) restart(term uint64) {
	w.term, w.n = term, &Notifier{Cluster: w, Log: slog.New(slog.DiscardHandler), Own: Open(w.disk, func(text string) error { w.disk = text; return nil })}
}

func (w *world) Leader() (bool, uint64)                 { return !w.noLeader, w.term }
func (w *world) StandsIn() bool                         { return w.standsIn }
func (w *world) Overview(context.Context) view.Overview { return w.list }
func (w *world) Setting() Setting                       { return Setting{uint64(len(w.format)), w.format, w.state, w.post} }

func (w *world) Save(_ context.Context, _ uint64, text string) error {
	if w.term == 0 {
		return errors.New("not the leader")
	}
	w.state = text
	return nil
}

func (w *world) post(_ context.Context, alerts []Alert, _ time.Time) error {
	if w.down {
		return errors.New("down")
	}
	if w.reject != nil && w.reject(alerts) {
		return &refusedError{error: errors.New("rejected"), status: http.StatusBadRequest}
	}
	for _, a := range alerts {
		w.got = append(w.got, map[bool]string{true: "+", false: "-"}[a.Ended.IsZero()]+a.Kind)
	}
	return nil
}

// pass lets time pass with these kinds of critical problems and the other problems, and wants these beginnings and ends posted.
func (w *world) pass(d time.Duration, kinds, want string, others ...view.Problem) {
	w.t.Helper()
	w.got, w.list.Problems = nil, []view.Problem{{ID: "minor", Severity: view.Watch}}
	for kind := range strings.FieldsSeq(kinds) {
		w.list.Problems = append(w.list.Problems, view.Problem{ID: kind, Kind: view.Kind(kind), Severity: view.Act})
	}
	w.list.Problems = append(w.list.Problems, others...)
	for end := w.now.Add(d); w.now.Before(end); w.now = w.now.Add(checkInterval) {
		w.n.checkAndPostAlerts(w.t.Context(), w.now)
	}
	if got := strings.Join(w.got, " "); got != want {
		w.t.Errorf("posted %q, want %q", got, want)
	}
}

func TestOnceOverLeaders(t *testing.T) {
	w := newWorld(t, Slack)
	w.pass(checkInterval, "blip", "")
	w.pass(time.Hour, "a", "+a")
	w.restart(2)
	w.pass(resolveAfter/2, "", "")
	w.pass(time.Minute, "a b", "+b")
	w.restart(0)
	w.pass(time.Minute, "c", "")
	w.restart(3)
	w.list.Act = 500 // a may be among those that are left out
	w.pass(time.Minute, "b", "")
	w.list.Act = 0
	w.pass(time.Minute, "b", "-a")
	w.pass(time.Minute, "a", "+a -b")
}

func TestNothingIsLostWhileTheReceiverIsDown(t *testing.T) {
	w := newWorld(t, JSON)
	w.down = true
	w.pass(time.Minute, "a b", "")
	if w.pass(time.Minute, "b", ""); w.n.LastError() != "down" {
		t.Error("the failure is not shown")
	}
	w.restart(2)
	w.down = false
	w.pass(time.Minute, "b", "-a +b")
}

func TestOutboxIsBounded(t *testing.T) {
	w := newWorld(t, JSON)
	w.down = true
	w.pass(time.Minute, "a", "")
	if w.pass(2*giveUpAfter, "", ""); w.n.Failed.Load() > uint64(giveUpAfter/maxRetryDelay)+10 || w.state != "" {
		t.Errorf("%d attempts, and the state has %q", w.n.Failed.Load(), w.state)
	}
	for i := range maxEntries + 20 {
		w.pass(2*checkInterval, fmt.Sprint("k", i), "")
	}
	if all := Open(w.state, nil).entries; len(all) != maxEntries || all[0].Kind != "k20" {
		t.Errorf("%d entries, from %s on", len(all), all[0].Kind)
	}
}

func TestAlertmanagerIsRemindedWithoutAQuorum(t *testing.T) {
	w := newWorld(t, Alertmanager)
	w.pass(3*time.Minute, "a", "+a +a +a")
	w.term, w.noLeader = 0, true
	w.pass(time.Minute, "a no_quorum", "")
	w.restart(0)
	w.standsIn = true
	w.pass(standInAfter, "a no_quorum", "")
	w.pass(2*time.Minute, "a no_quorum", "+a +no_quorum +a +no_quorum")
	w.restart(0)
	w.noLeader = false
	w.pass(time.Hour, "a", "+no_quorum -no_quorum")
}

func TestALaterReceiverHearsNoOldEnd(t *testing.T) {
	w := newWorld(t, JSON)
	w.term, w.noLeader, w.standsIn = 0, true, true
	w.pass(time.Minute, "no_quorum", "+no_quorum")
	w.noLeader, w.format = false, ""
	w.pass(time.Minute, "", "")
	w.format = Slack
	w.pass(time.Minute, "", "")
}
