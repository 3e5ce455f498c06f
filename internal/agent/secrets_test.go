package agent

import (
	"fmt"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// confidant notes which secrets processes get.
type confidant struct {
	*notes
	given []string
}

func (c *confidant) Start(l Launch) error {
	c.given = append(c.given, fmt.Sprintf("start %s %s", l.Secrets.Files["db"], l.Secrets.Env))
	return nil
}

func (c *confidant) Renew(l Launch) {
	c.given = append(c.given, fmt.Sprintf("renew %s %s", l.Secrets.Files["db"], l.Program.OnSecret))
}

// TestSecretsComeWithTheOrder: a life waits for them, has them again after a restart without a leader, and
// hears of new ones if it wants to.
func TestSecretsComeWithTheOrder(t *testing.T) {
	a, n := still(t)
	c := &confidant{notes: n}
	a.cfg.Runner = c
	ref := tree.Ref{Path: "shop/api", Epoch: 7}
	order := link.Order{Ref: ref, Action: tree.Run, Program: &tree.Program{
		Argv: []string{"x"}, Secrets: map[string]string{"db": "shop/db"}, SecretEnv: map[string]string{"KEY": "shop/key", "SELFWARE_NODE": "shop/db"}, OnSecret: "SIGHUP",
	}, Local: &tree.LocalBudget{Left: 1, Share: 1, Period: 1}}
	index := uint64(0)
	tell := func(full bool, secrets ...string) {
		index++
		d := &link.Down{Full: full, Orders: []link.Order{order}}
		for i := 0; i < len(secrets); i += 2 {
			d.Secrets = append(d.Secrets, link.Secret{Name: secrets[i], Value: []byte(secrets[i+1])})
		}
		a.applyOrders(d, logPosition{1, index})
		a.reconcile()
	}
	expect := func(want ...string) {
		t.Helper()
		if !slices.Equal(c.given, want) {
			t.Errorf("given: %q, not %q", c.given, want)
		}
		c.given = nil
	}
	tell(true)
	tell(false, "shop/db", "one")
	expect()
	tell(false, "shop/db", "one", "shop/key", "k")
	expect("start one [KEY=k]")
	a.onEvent(Event{Key: Key(ref), Kind: runner.Up, PID: 7})
	a.reconcile()
	expect("renew one SIGHUP") // the table compares
	tell(true)                 // a leader that cannot open them yet changes nothing
	expect()
	tell(false, "shop/db", "two", "shop/key", "k")
	expect("renew two SIGHUP")
	a.onEvent(Event{Key: Key(ref), Kind: runner.Exited, PID: 7, Code: 1})
	a.restartLocally(a.table.getOrAddEntry(ref.Path), ref)
	expect("start two [KEY=k]")
}
