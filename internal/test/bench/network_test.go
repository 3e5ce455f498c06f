package bench

import (
	"bytes"
	"encoding/binary"
	"io"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestTally(t *testing.T) {
	const m = time.Millisecond
	next := stamp{PID: 2, Listened: 20 * m}
	got := tallyVisits([]visit{
		{served: 90 * m, server: stamp{PID: 1}}, {began: 10 * m, served: 25 * m, server: next}, {began: 19 * m, served: 22 * m, server: next},
		{err: syscall.ECONNREFUSED}, {err: syscall.ECONNRESET}, {server: next, err: io.EOF},
	}, 1)
	if got.failed != 3 || !slices.Equal(valuesInTimeOrder(got.wait), []float64{15}) {
		t.Errorf("got %+v", got)
	}
}

func TestFreezeCountsFaults(t *testing.T) {
	next := stampExchange{stamps: []stamp{{PID: 2, Sent: 20}}, served: 21}
	f := freezeResult{pid: 1, leaseEnd: 10, exchanges: map[*realNode][]stampExchange{
		{name: "right"}: {{stamps: []stamp{{PID: 1, Sent: 9}}}, next, {}},
		{name: "wrong"}: {{stamps: []stamp{{PID: 1, Sent: 9}, {PID: 1, Sent: 22}}}, next},
	}}
	heard, _ := binary.Append(nil, binary.NativeEndian, []stamp{{PID: 1, Sent: 9}, {PID: 1, Sent: 11}, {PID: 2, Sent: 30}})
	if late, double := f.countLateBytes(heard), f.countDoubleRelays(); late != 64 || double != 1 {
		t.Errorf("%v late bytes and %v relays with two runs, want 64 and 1", late, double)
	}
	if err := f.checkResets(); err == nil {
		t.Error("connections that were never reset pass")
	}
}

func TestCompare(t *testing.T) {
	for _, c := range []struct {
		goal goal
		want string
	}{
		{goal{maxRatio: 1.3, maxRatioP99: 2}, "yes"}, {goal{maxRatio: 1.3, maxRatioP99: 1.5}, "**no**"},
		{goal{minRatio: 0.9}, "yes"}, {goal{minRatio: 1.3}, "**no**"}, {goal{mustBeZero: true}, "**no**"},
	} {
		l := &lab{log: io.Discard}
		l.reportAgainstProxies(Result{goal: c.goal}, samplesByRoute{routeProxyd: {5}, routeOneRelay: {12, 20}, routeTwoRelays: {30}, routeOneHAProxy: {10}})
		if got := l.results[0].formatVerdict(); got != c.want || !strings.Contains((&Report{Results: l.results}).formatMarkdown(), "ours 12 (20); systemd-socket-proxyd 5 (5)") {
			t.Errorf("%+v: %q, want %q, and a line for the other proxy", c.goal, got, c.want)
		}
	}
}

func TestWithoutPeers(t *testing.T) {
	var log bytes.Buffer
	l := &lab{log: &log}
	if path := l.findInstalledProgram("no-such-proxy", "its-package"); path != "" || !strings.Contains(log.String(), "apt-get install its-package") {
		t.Errorf("found %q, and said %q", path, &log)
	}
	l.reportAgainstProxies(Result{goal: goal{minRatio: 0.9}}, samplesByRoute{routeOneRelay: {1}, routeTwoRelays: {2}})
	if len(l.results) != 2 || l.results[0].Met != nil || l.results[1].Floor != "" {
		t.Errorf("want two lines without floor and verdict: %+v", l.results)
	}
}
