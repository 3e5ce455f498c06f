package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/spec"
)

// TestFiles: what is applied is accepted, and holds the children that checkers
// are told to expect.
func TestFiles(t *testing.T) {
	for _, w := range Workloads() {
		expected := make(map[string]bool)
		for _, c := range w.Expect() {
			expected[strings.Join(strings.Split(c.Path, "/")[:2], "/")] = true // without the name of an instance
		}
		for _, tree := range w.Trees {
			s, err := spec.Parse(tree.Name+".yaml", []byte(tree.File("/w/witness", "/w/tester")))
			if err != nil {
				t.Fatalf("%s: %v", w.Name, err)
			}
			if s.Exclusive != tree.Exclusive {
				t.Errorf("%s/%s: exclusive %v", w.Name, tree.Name, s.Exclusive)
			}
			for _, c := range s.Children {
				if path := s.Name + "/" + c.ID; !expected[path] {
					t.Errorf("%s: nobody expects %s", w.Name, path)
				} else if delete(expected, path); (c.Program.Argv[0] == "/w/witness") == (tree.Ships == ShipsProgram) {
					t.Errorf("%s runs %q", path, c.Program.Argv)
				}
			}
		}
		if len(expected) > 0 {
			t.Errorf("%s: no file has %v", w.Name, expected)
		}
		if got, ok := Find(w.Name); !ok || got.Line != w.Line {
			t.Errorf("%s is not found", w.Name)
		}
	}
	if _, ok := Find("nonsense"); ok {
		t.Error("nonsense is found")
	}
}

// A register's value goes into a file and comes back as it was.
func TestValues(t *testing.T) {
	for _, value := range []string{"1", "59", "60", "3601", "99999"} {
		s, err := spec.Parse("reg-1.yaml", []byte(registerTreeFile("reg-1", value)))
		if err != nil {
			t.Fatal(err)
		}
		text := spec.Format(s)
		if got, err := parseRegisterValue(string(text), nil); err != nil || got != value {
			t.Errorf("%s comes back as %q, %v from\n%s", value, got, err, text)
		}
		if tag, err := registerTag("reg-1", value); err != nil || tag != fsm.Tag(s) {
			t.Errorf("the tag of %s is %s, %v", value, tag, err)
		}
	}
	if got, err := parseRegisterValue("", &apitype.Problem{Code: apitype.CodeNotFound}); got != "" || err != nil {
		t.Errorf("no tree is %q, %v", got, err)
	}
	if _, err := parseRegisterValue("nonsense", nil); err == nil {
		t.Error("nonsense has a value")
	}
}

// TestOutcomes: fail is only what surely was not done.
func TestOutcomes(t *testing.T) {
	dial := &net.OpError{Op: "dial", Err: errors.New("refused")}
	for _, tt := range []struct {
		kind history.Kind
		err  error
		want history.OpType
	}{
		{history.Write, nil, history.OK},
		{history.Write, &apitype.Problem{Code: apitype.CodeNoLeader}, history.Fail},
		{history.Write, &apitype.Problem{Code: apitype.CodeBusy}, history.Fail},
		{history.Write, &apitype.Problem{Code: apitype.CodeUncertain}, history.Info},
		{history.Write, &apitype.Problem{Code: apitype.CodeInternal}, history.Info},
		{history.Write, fmt.Errorf("cannot reach the node: %w", dial), history.Fail},
		{history.Write, &net.OpError{Op: "read", Err: errors.New("reset")}, history.Info},
		{history.Swap, &apitype.Problem{Code: apitype.CodeConflict, Status: 412}, history.Fail},
		{history.Delete, context.DeadlineExceeded, history.Info},
		{history.Read, context.DeadlineExceeded, history.Fail},
	} {
		if got, _ := classifyOutcome(tt.kind, tt.err); got != tt.want {
			t.Errorf("%s with %v is %s, want %s", tt.kind, tt.err, got, tt.want)
		}
	}
}

// TestDraw: all kinds of the mix come, with the keys they need, and a register
// sees no more than the search can bear.
func TestDraw(t *testing.T) {
	w, _ := Find("storm")
	c := NewClients(w, nil, 1, nil)
	rng := rand.New(rand.NewPCG(1, 2))
	kinds, refused := make(map[history.Kind]int), 0
	for range 40_000 {
		op, ok := c.randomOperation(rng)
		if !ok {
			refused++
			continue
		}
		kinds[op.Kind]++
		switch op.Kind {
		case history.Stop, history.Start:
			if !strings.HasPrefix(op.Key, "toggled/") {
				t.Fatalf("%+v", op)
			}
		case history.Pause, history.Resume:
			if !strings.HasPrefix(op.Key, "held/") {
				t.Fatalf("%+v", op)
			}
		case history.Reset:
			if op.Key != "storm/a" {
				t.Fatalf("%+v", op)
			}
		default:
			if !strings.HasPrefix(op.Key, "reg-") {
				t.Fatalf("%+v", op)
			}
		}
	}
	if len(kinds) != len(w.Mix) || kinds[history.Write]+kinds[history.Read] > numRegisters*maxOpsPerRegister || refused == 0 {
		t.Errorf("%v, %d refused", kinds, refused)
	}
}

// TestAwaken: once all is to run, no client stops or pauses anything any more, and what
// one has begun of it ends before the first start.
func TestAwaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		ops, err := history.Create[history.Op](dir, history.FileOps)
		if err != nil {
			t.Fatal(err)
		}
		w, _ := Find("storm")
		c := NewClients(w, one{node: &narrow{limit: 1000}}, 1, ops)
		ctx, cancel := context.WithCancel(t.Context())
		var clients sync.WaitGroup
		clients.Go(func() { c.Run(ctx) })
		time.Sleep(10 * time.Second)
		synctest.Wait()
		before := ops.Len()
		if err := c.Awaken(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		cancel()
		clients.Wait()
		if err := ops.Close(); err != nil {
			t.Fatal(err)
		}
		asked, err := history.Load[history.Op](dir, history.FileOps)
		if err != nil {
			t.Fatal(err)
		}
		halts, starts, awakening := 0, 0, false
		clientOf := make(map[int]bool) // the processes of clients, which start children too
		for _, op := range asked[:before] {
			clientOf[op.Process] = true
		}
		for i, op := range asked {
			awakening = awakening || !clientOf[op.Process]
			switch _, halt := calmKinds[op.Kind]; {
			case halt && (awakening || i >= before && op.Type == history.Invoke):
				t.Fatalf("%+v, and all was to run", op)
			case halt:
				halts++
			case op.Kind == history.Start && i >= before:
				starts++
			}
		}
		if halts == 0 || starts < 10 {
			t.Errorf("%d halts and %d starts", halts, starts)
		}
	})
}
