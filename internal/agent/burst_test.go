package agent_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// upAfter orders a child that takes a while to be up.
func upAfter(path string, d time.Duration) link.Order {
	o := run(path, 1)
	o.Program.MinUptime = d
	return o
}

// inBurst connects, and orders a thousand children, of which one is up each millisecond.
func (n *node) inBurst(more ...link.Order) *peer {
	p := n.run().connect(1, 1)
	p.quiet(time.Millisecond)
	for i := range 1000 {
		more = append(more, upAfter(fmt.Sprint("t/c", i), time.Duration(i+1)*time.Millisecond))
	}
	p.send(link.Down{Term: 1, Index: 2, Orders: more})
	return p
}

// TestEntriesForAThousandStarts: each message with events can cost a log entry.
func TestEntriesForAThousandStarts(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		p := n.inBurst()
		began, entries := time.Now(), 0
		for up := 0; up < 1000; entries++ {
			for _, e := range p.next().Events {
				if e.Type != started {
					continue
				}
				up++
				if late := time.Since(began) - time.Duration(up)*time.Millisecond; late > 100*time.Millisecond || up == 1000 && late > 0 {
					t.Fatalf("start %d is reported after %v", up, late)
				}
			}
		}
		if entries > 25 {
			t.Errorf("%d entries", entries)
		}
	})
}

func TestBurstDelaysNothingThatIsAwaited(t *testing.T) {
	const at = 333 * time.Millisecond
	for name, change := range map[string]func(*link.Order){
		"by a sibling": func(o *link.Order) { o.Awaited = true },
		"by a rollout": func(o *link.Order) { o.StartReason = string(tree.CauseUpdate) },
		"an end":       func(o *link.Order) { o.Program, o.Delay = nil, at },
	} {
		bubble(t, func(t *testing.T, n *node) {
			o := upAfter("u/x", at)
			change(&o)
			p := n.inBurst(o)
			began := time.Now()
			for e := p.event(); e.Path != o.Path || e.Type == spawned; {
				e = p.event()
			}
			if took := time.Since(began); took != at {
				t.Errorf("%s: reported after %v, it happened after %v", name, took, at)
			}
		})
	}
}
