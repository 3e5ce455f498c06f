package core

import (
	"testing"
	"time"
)

// TestCensusCountsWorkers has a worker in each phase, and checks where it is counted.
func TestCensusCountsWorkers(t *testing.T) {
	const spec = "shop backoff=fixed:5s\n  s supervisor backoff=fixed:5s\n    a transient never_restart_on=2"
	for name, c := range map[string]struct {
		directives []string
		want       Census
	}{
		"running":              {nil, Census{Up: 1}},
		"stopping":             {[]string{"stop shop"}, Census{Waiting: 1}},
		"stopped":              {[]string{"stop shop", "settle"}, Census{Stopped: 1}},
		"finished":             {[]string{"exit shop/s/a"}, Census{Stopped: 1}},
		"failed":               {[]string{"crash shop/s/a code=2"}, Census{Down: 1}},
		"without a node":       {[]string{"lose n1"}, Census{Waiting: 1}},
		"placed":               {[]string{"lose n1", "place shop/s/a n2"}, Census{Starting: 1}},
		"in its back-off":      {[]string{"crash shop/s/a"}, Census{Waiting: 1}},
		"after its back-off":   {[]string{"crash shop/s/a", "at 5s", "spawned shop/s/a"}, Census{Starting: 1}},
		"waiting for resume":   {[]string{"rest shop", "crash shop/s/a"}, Census{Paused: 1}},
		"running while paused": {[]string{"rest shop"}, Census{Up: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayer(t, spec, "start", "settle")
			p.play(c.directives...)
			counts := func(c Census) [6]int { return [6]int{c.Up, c.Starting, c.Waiting, c.Down, c.Stopped, c.Paused} }
			if got := p.tree.Census(p.now); counts(got) != counts(c.want) {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}

// TestCensusWindows checks that a shared window is listed once, and that expired restarts do not count.
func TestCensusWindows(t *testing.T) {
	p := newPlayer(t, "shop max=4 in=10s\n  a\n  b\n  s supervisor max=2 in=10s scope=supervisor\n    c\n    d", "start", "settle",
		"crash shop/b", "crash shop/s/d", "at 5s", "settle", "crash shop/b")
	p.expect("[{shop/b 0.5} {shop/s/c 0.5}]", p.tree.Census(10*time.Second).Windows)
	p.expect("[{shop/b 0.25}]", p.tree.Census(11*time.Second).Windows)
	p.expect("[]", p.tree.Census(16*time.Second).Windows)
	p.edit("shop max=1 in=10s\n  b") // the window now has more restarts than the limit
	p.expect("[{shop/b 1}]", p.tree.Census(10*time.Second).Windows)
}

func TestCensusPauses(t *testing.T) {
	p := newPlayer(t, "shop\n  a\n  b", "start", "rest shop", "rest shop/b")
	var paths []string
	for _, pause := range p.tree.Census(0).Pauses {
		paths = append(paths, pause.Path)
	}
	p.expect("[shop shop/b]", paths)
}
