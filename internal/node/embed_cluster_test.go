package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// TestFunctionsRunWhereRegistered: a function runs on the node that has registered it. A child
// whose function no node has waits until one registers it. After a panic it restarts on the same
// node, and a stopped child stays stopped.
func TestFunctionsRunWhereRegistered(t *testing.T) {
	boom := make(chan string)
	var l *lab
	l = newLab(t, nil, map[string]cluster.Func{"mailer": func(ctx context.Context, life cluster.Life) error {
		return l.work(func(ctx context.Context, life cluster.Life) error {
			life.Ready()
			select {
			case why := <-boom:
				panic(why)
			case <-ctx.Done():
				return ctx.Err()
			}
		})(ctx, life)
	}}, nil)
	l.apply(`
name: t
children:
  - {id: mail, func: mailer, env: {QUEUE: q7}, probe: {notify: true}}
  - {id: bill, func: biller}
  - {id: web, run: /bin/true}`)
	if on := l.runs("t/mail"); on != "n2" {
		t.Errorf("the mailer runs on %s", on)
	}
	l.until("it is up", func() bool { return l.child("t/mail").Phase == tree.PhaseRunning })
	life := l.lives("t/mail")[0]
	if life.Path != "t/mail" || life.Node != "n2" || life.Env["QUEUE"] != "q7" || life.Reason != "initial" ||
		life.Epoch() != uint64(l.child("t/mail").Epoch) || life.Generation() == 0 {
		t.Errorf("it was told %+v", life)
	}
	var bill, web string
	l.leader().cluster.Machine().View(func(v fsm.View) {
		r, _ := decide.Explain(v, "t/bill")
		bill = r.Why
		r, _ = decide.Explain(v, "t/web")
		web = r.Why
	})
	if bill != "no node has registered biller" || !strings.Contains(web, "embedded in a program, and runs functions only") {
		t.Errorf("the biller waits: %s; the process waits: %s", bill, web)
	}

	if err := l.node("n3").host.Functions.Register("biller", l.work(untilDone)); err != nil {
		t.Fatal(err)
	}
	if on := l.runs("t/bill"); on != "n3" {
		t.Errorf("the biller runs on %s", on)
	}

	boom <- "no more stamps"
	l.until("it is restarted", func() bool { return len(l.lives("t/mail")) == 2 })
	again := l.lives("t/mail")[1]
	if again.Node != "n2" || again.Reason != "crash" || !again.Fence.Newer(life.Fence) {
		t.Errorf("after the panic: %+v", again)
	}
	l.until("it is charged", func() bool { return l.child("t/mail").Restarts == 1 })

	l.verb("stop", "t/mail")
	l.until("it is stopped", func() bool { return l.child("t/mail").Phase == tree.PhaseStopped })
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.inside["t/mail"]) > 0 {
		t.Error("it runs on")
	}
}

// TestFunctionsInANamedPool: each instance learns its name, keeps it on another node, and stops alone when it is removed.
func TestFunctionsInANamedPool(t *testing.T) {
	var l *lab
	funcs := map[string]cluster.Func{"tenant": func(ctx context.Context, life cluster.Life) error { return l.work(untilDone)(ctx, life) }}
	l = newLab(t, funcs, funcs, funcs)
	l.apply("{name: t, children: [{id: p, pool: {named: true, template: {func: tenant, exclusive: true}}}]}")
	l.submit(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "t/p", Add: []string{"acme", "bolt", "core"}}})
	if nodes := []string{l.runs("t/p/acme"), l.runs("t/p/bolt"), l.runs("t/p/core")}; len(slices.Compact(slices.Sorted(slices.Values(nodes)))) != 3 {
		t.Errorf("the instances run on %q", nodes)
	}
	l.submit(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "t/p", Remove: []string{"bolt"}}})
	l.until("the removed function returns", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.inside["t/p/bolt"]) == 0
	})
	if err := l.node(l.runs("t/p/acme")).Close(); err != nil {
		t.Error(err)
	}
	l.until("acme runs on another node", func() bool { return len(l.lives("t/p/acme")) == 2 })
	for name, runs := range map[string]int{"acme": 2, "bolt": 1, "core": 1} {
		lives := l.lives("t/p/" + name)
		if len(lives) != runs || lives[runs-1].Env["SELFWARE_INSTANCE"] != name {
			t.Errorf("%s has had the runs %+v, want %d", name, lives, runs)
		}
	}
}

// TestFunctionMovesWhenItsNodeIsGone: a node leaves, or is cut off. Its functions start on another
// node that has registered them.
func TestFunctionMovesWhenItsNodeIsGone(t *testing.T) {
	var l *lab
	work := func(ctx context.Context, life cluster.Life) error { return l.work(untilDone)(ctx, life) }
	funcs := map[string]cluster.Func{"mailer": work}
	l = newLab(t, funcs, funcs, funcs)
	l.apply("{name: t, children: [{id: mail, func: mailer}]}")
	first := l.runs("t/mail")
	if err := l.node(first).Close(); err != nil {
		t.Error(err)
	}
	second := l.runs("t/mail")
	l.start("n4", funcs) // two of three are left, and one of two would be no majority
	l.untilWhole()
	l.cables[second].set(true) // its last word is not heard
	if err := l.node(second).Close(); err != nil {
		t.Error(err)
	}
	l.until("it runs on a third node", func() bool { return len(l.lives("t/mail")) == 3 })
	lives := l.lives("t/mail")
	if first == second || lives[2].Node == second || lives[2].Node == first {
		t.Errorf("it ran on %s, %s and %s", first, second, lives[2].Node)
	}
	if want := "failover:" + l.node(second).Self().ID; lives[2].Reason != want {
		t.Errorf("it began for %q, not %q", lives[2].Reason, want)
	}
}

// TestStuckFunctionIsCritical: a function deadlocks, and ignores the stop that follows its missed heartbeat. Another
// node lists that as a critical problem until the function returns.
func TestStuckFunctionIsCritical(t *testing.T) {
	deadlock, release := context.WithCancel(t.Context())
	defer release()
	l := newLab(t, nil, nil, map[string]cluster.Func{"mailer": func(context.Context, cluster.Life) error {
		<-deadlock.Done()
		return nil
	}})
	l.apply("{name: t, children: [{id: mail, func: mailer, grace: 100ms, liveness: {heartbeat: 100ms}}]}")
	isListed := func() bool {
		return slices.ContainsFunc(l.node("n1").api.Overview(t.Context(), access.Rights{}).Problems, func(p view.Problem) bool {
			return p.Kind == view.FunctionStuck && p.Severity == view.Act && p.Path == "t/mail"
		})
	}
	l.until("the problem is listed", isListed)
	release()
	l.until("the problem is gone", func() bool { return !isListed() })
}

// TestExclusiveFunctionIsNeverTwo: the node of an exclusive function is cut off again and again.
// The function ends there with the lease, and starts elsewhere only after that. work checks it.
func TestExclusiveFunctionIsNeverTwo(t *testing.T) {
	var l *lab
	work := func(ctx context.Context, life cluster.Life) error { return l.work(untilDone)(ctx, life) }
	funcs := map[string]cluster.Func{"one": work}
	l = newLab(t, funcs, funcs, funcs)
	l.apply("{name: t, children: [{id: one, func: one, exclusive: true}]}")
	for round := range 3 {
		on := l.runs("t/one")
		l.untilWhole()
		before := len(l.lives("t/one"))
		l.cables[on].set(true)
		l.until(fmt.Sprint("it runs elsewhere, round ", round), func() bool { return len(l.lives("t/one")) > before })
		l.cables[on].set(false)
	}
	lives := l.lives("t/one")
	for i := range lives[1:] {
		if !lives[i+1].Fence.Newer(lives[i].Fence) {
			t.Errorf("tokens %v, then %v", lives[i].Fence, lives[i+1].Fence)
		}
	}
}

// TestFailStop: an exclusive function does not return when the lease of its node is over. Then the
// program ends, and only after that another node starts the function.
func TestFailStop(t *testing.T) {
	var l *lab
	died := make(chan error, 1)
	deaf := func(ctx context.Context, life cluster.Life) error {
		return l.work(func(ctx context.Context, life cluster.Life) error {
			if life.Node == "n1" {
				return <-died // whatever ctx says
			}
			return untilDone(ctx, life)
		})(ctx, life)
	}
	funcs := map[string]cluster.Func{"one": deaf}
	l = newLab(t, funcs, funcs, funcs)
	var why error
	l.onFatal = func(err error) {
		why = err
		died <- errors.New("the process has ended")
	}
	l.apply("{name: t, children: [{id: one, func: one, exclusive: true, nodes: [n1]}]}")
	if on := l.runs("t/one"); on != "n1" {
		t.Fatalf("it runs on %s", on)
	}
	l.cables["n1"].set(true)
	l.until("it runs elsewhere", func() bool { return len(l.lives("t/one")) == 2 })
	l.mu.Lock()
	defer l.mu.Unlock()
	if why == nil || !strings.Contains(why.Error(), "exclusive functions have not returned: [t/one]") {
		t.Errorf("Fatal was told %v", why)
	}
}

// TestCloseGivesEachFunctionItsGrace: the client needs longer than the 8 s that processes have without a service manager.
func TestCloseGivesEachFunctionItsGrace(t *testing.T) {
	returned := make(chan string, 2)
	flush := func(ctx context.Context, life cluster.Life) error {
		<-ctx.Done()
		cleanup, cancel := supervisor.WithGrace(ctx)
		defer cancel()
		<-cleanup.Done()
		returned <- life.Path
		return nil
	}
	l := newLab(t, map[string]cluster.Func{"flush": flush})
	l.apply("{name: t, strategy: rest_for_one, children: [{id: db, func: flush, grace: 100ms}, {id: client, func: flush, grace: 9s}]}")
	l.until("both are up", func() bool { return l.child("t/client").Phase == tree.PhaseRunning })
	if err := l.node("n1").Close(); err != nil {
		t.Fatal(err)
	}
	if first := <-returned; first != "t/client" {
		t.Errorf("%s returned first", first)
	}
}
