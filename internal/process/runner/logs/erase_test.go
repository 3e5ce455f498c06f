package logs

import (
	"errors"
	"testing"
	"time"
)

func TestEraseSparesOpenLogsAndLaterRuns(t *testing.T) {
	g := newRig(t, t.TempDir(), 1<<20, 1)
	w := g.programOf("pool/acme", "stdout", Config{Epoch: 5, Since: time.Now()})
	g.say(w, "earlier\n")
	if err := g.Erase("pool/acme", 10); err == nil {
		t.Error("a log is erased while its process runs")
	}
	w.Close()
	g.eventually("the log is erased", func() bool { return g.Erase("pool/acme", 10) == nil })
	if err := g.Read(t.Context(), "pool/acme", Options{}, func(Line) error { return nil }); !errors.Is(err, ErrNone) {
		t.Errorf("P45: reading the erased log gives %v", err)
	}

	w = g.programOf("pool/acme", "stdout", Config{Epoch: 10, Since: time.Now()})
	g.say(w, "later\n")
	w.Close()
	g.ended("pool/acme", "stdout")
	err := g.Erase("pool/acme", 10)
	if got := g.text("pool/acme/stdout.log"); err != nil || got != "later\n" {
		t.Errorf("P45: after a late repetition, the log has %q (%v)", got, err)
	}
}
