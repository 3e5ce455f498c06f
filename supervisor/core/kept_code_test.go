package core

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// These steps are about a pool t/p with the names a, b and c, and about a store t/db beside a site t/web.
const (
	passes       = "settle now, wait 10s, settle now"
	failsForLast = "apply p named=9:100 volume run=2, " + passes + ", " + passes + ", crash t/p/c, " + passes
	newStore     = "apply db volume run=2; web run=2, settle now"
)

// newCustomers returns a tree in which each customer has a volume.
func newCustomers(t *testing.T) player {
	p := newShop(t, keptCodeLevel, "p named=9:100 volume")
	p.playHistory("names t/p add=(a,b,c), settle now, wait 2m")
	return p
}

// expectCode checks the phase of the rollout, and the program of each worker. A revision follows if the worker has kept it.
func (p player) expectCode(want string) {
	p.t.Helper()
	got := []any{"done"}
	if r, isKnown := p.tree.Rollout(); isKnown {
		got[0] = r.Phase
	}
	for _, n := range p.tree.nodes.root.workersInSubtree() {
		status, _ := p.tree.Child(n.path)
		code := lastID(n.path) + "=" + n.spec.Program.Argv[0]
		if n.parent != nil && status.KeptRevision != 0 {
			code += fmt.Sprint("@", status.KeptRevision)
		}
		got = append(got, code)
	}
	p.expect(want, got...)
}

func TestCustomersKeepTheLastCodeThatWorked(t *testing.T) {
	const (
		v2, v3  = "apply p named=9:100 volume run=2, ", "apply p named=9:100 volume run=3, "
		passes2 = passes + ", " + passes
		readdA  = "names t/p remove=(a), settle now, names t/p add=(a), settle now"
	)
	for name, c := range map[string]struct{ steps, want string }{
		"the last fails":                     {failsForLast, "reverted a=2@2 b=2@2 c=v1"},
		"the first fails":                    {v2 + "settle now, crash t/p/a, " + passes, "reverted a=v1 b=v1 c=v1"},
		"a crash and a new name follow":      {failsForLast + ", crash t/p/a, names t/p add=(d), settle now", "reverted a=2@2 b=2@2 c=v1 d=v1"},
		"a name returns":                     {failsForLast + ", " + readdA, "reverted a=2@2 b=2@2 c=v1"},
		"a name returns in the next update":  {failsForLast + ", " + v3 + "pause, names t/p remove=(b), settle now, names t/p add=(b)", "halted a=3 b=2 c=v1"},
		"a name is away in the rollback":     {v2 + passes + ", names t/p remove=(a), crash t/p/b, " + passes + ", names t/p add=(a)", "reverted a=2@2 b=v1 c=v1"},
		"the next version fails at once":     {failsForLast + ", " + v3 + "settle now, crash t/p/a, " + passes, "reverted a=2@2 b=2@2 c=v1"},
		"the next version fails later":       {failsForLast + ", " + v3 + passes + ", crash t/p/b, " + passes, "reverted a=3@4 b=2@2 c=v1"},
		"the next version replaces it":       {v2 + passes + ", stop t/p/b, settle now, " + v3 + "settle now, crash t/p/c, " + passes, "reverted a=2@2 b=2@2 c=v1"},
		"the cause is fixed":                 {failsForLast + ", " + v2 + passes, "done a=2 b=2 c=2"},
		"the old file is applied":            {failsForLast + ", apply p named=9:100 volume, " + passes2, "done a=v1 b=v1 c=v1"},
		"the old code refuses the data":      {failsForLast + ", apply p named=9:100 volume, settle now, crash t/p/a, " + passes, "reverted a=2@2 b=2@2 c=v1"},
		"an operator reverts":                {v2 + passes + ", revert, " + passes2, "reverted a=v1 b=v1 c=v1"},
		"an operator reverts the next":       {failsForLast + ", " + v3 + passes + ", revert, " + passes2, "reverted a=2@2 b=2@2 c=v1"},
		"a stopped one has never run it":     {"stop t/p/a, settle now, " + v2 + passes + ", crash t/p/c, " + passes, "reverted a=v1 b=2@2 c=v1"},
		"a stopped one has run it":           {v2 + passes + ", stop t/p/a, settle now, crash t/p/b, " + passes, "reverted a=2@2 b=v1 c=v1"},
		"one has run it without a trial":     {"stop t/p/a, settle now, " + v2 + passes + ", start t/p/a, settle now, crash t/p/c, " + passes, "reverted a=2@2 b=2@2 c=v1"},
		"only settings have changed":         {"apply p named=9:100 volume memory=99999999, " + passes + ", crash t/p/b, " + passes2, "reverted a=v1 b=v1 c=v1"},
		"a kept one is broken for itself":    {failsForLast + ", loop p/a, " + v3 + passes2 + ", crash t/p/a, " + passes, "done a=3 b=3 c=3"},
		"the new code needs another port":    {"apply p named=9:100 volume run=2 port=80, " + passes + ", crash t/p/b", "halted a=2 b=2 c=v1"},
		"only the failed one has a new port": {"apply p named=9:100 volume run=2 port=80, settle now, crash t/p/a, " + passes, "reverted a=v1 b=v1 c=v1"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newCustomers(t)
			p.playHistory(c.steps)
			p.expectCode(c.want)
		})
	}
}

func TestStoreFinishesItsTrialInARollback(t *testing.T) {
	const siteFails = newStore + ", crash t/web, settle now"
	for name, c := range map[string]struct{ steps, want string }{
		"it is still on trial":      {siteFails, "reverting db=2@2 web=v1"},
		"it passes":                 {siteFails + ", wait 10s", "reverted db=2@2 web=v1"},
		"it crashes later":          {siteFails + ", wait 10s, crash t/db, settle now", "reverted db=2@2 web=v1"},
		"it crashes":                {siteFails + ", crash t/db, " + passes, "reverted db=v1 web=v1"},
		"it misses its deadline":    {siteFails + ", unready t/db, wait 1m, " + passes, "reverted db=v1 web=v1"},
		"it has not started it yet": {"apply db volume run=2; web run=2, stopped t/web, up t/web, crash t/web, " + passes, "reverted db=v1 web=v1"},
		"it uses an added child":    {"apply db volume run=2 uses=t/cache; web run=2; cache port=1, settle now, crash t/web", "halted db=2 web=2 cache=v1"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, keptCodeLevel, "db volume; web")
			p.playHistory(c.steps)
			p.expectCode(c.want)
		})
	}
}

func TestStoreThatGetsReplicasKeepsItsCodeInItsOldForm(t *testing.T) {
	p := newShop(t, keptCodeLevel, "db volume; web")
	p.playHistory("apply db volume replicas=1 run=2; web run=2, settle now, crash t/web, " + passes)
	p.expectCode("reverted db=2@2 web=v1")
}

func TestNoCodeIsKeptBelowLevel9(t *testing.T) {
	for _, store := range []string{"db volume", "db shared=data"} {
		p := newShop(t, keptCodeLevel-1, store+"; web")
		p.playHistory("apply " + store + " run=2; web run=2, settle now, crash t/web, " + passes)
		p.expectCode("reverted db=v1 web=v1")
	}
}

func TestOnlyWriterOwnsASharedVolume(t *testing.T) {
	const reader, writer = "; side reads=data", "; side shared=data"
	for name, c := range map[string]struct{ store, other, nextOther, want, downgrades string }{
		"nobody else has it": {"shared=data", "", "", "reverted db=2@2 web=v1", "[{t/data t/db t/db 2}]"},
		"a reader":           {"shared=data", reader, reader + " run=2", "reverted db=2@2 web=v1 side=v1", "[{t/data t/db t/db 2}]"},
		"a reader is added":  {"shared=data", "", reader, "reverted db=2@2 web=v1", "[{t/data t/db t/db 2}]"},
		"a second writer":    {"shared=data", writer, writer + " run=2", "reverted db=v1 web=v1 side=v1", "[]"},
		"a writer has left":  {"shared=data", writer, reader, "reverted db=v1 web=v1 side=v1", "[]"},
		"replicas":           {"shared=data replicas=1", reader, reader, "reverted 1=v1 web=v1 side=v1", "[]"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, keptCodeLevel, "db "+c.store+"; web"+c.other)
			p.playHistory("apply db " + c.store + " run=2; web run=2" + c.nextOther + ", settle now, crash t/web, " + passes)
			p.expectCode(c.want)
			p.expect(c.downgrades, p.tree.Downgrades(new(p.tree.Spec())))
		})
	}
}

// The kept program would have a shared volume, and the restored revision would not.
func TestUpdateHaltsIfNewCodeComesWithTheFirstReader(t *testing.T) {
	p := newShop(t, keptCodeLevel, "db volume; web")
	p.playHistory("apply db shared=db-data run=2; web run=2; side reads=db-data, settle now, crash t/web")
	p.expectCode("halted db=2 web=2 side=v1")
}

func TestUpdateThatBeganBelowLevel9KeepsCode(t *testing.T) {
	p := newShop(t, keptCodeLevel-1, "db volume; web")
	p.playHistory(newStore)
	p.playHistory("level 9, crash t/web, " + passes)
	p.expectCode("reverted db=2@2 web=v1")
}

func TestLateFailureHaltsOnlyIfTheFailedWorkerMustKeepItsCode(t *testing.T) {
	failAnswers := func(p player, path string) {
		p.must(tree.FailUpdate{Path: path, Epoch: p.epoch(path), Errors: 7, Requests: 9})
	}
	crashLate := func(p player, path string) { p.playHistory("unready t/side, wait 10s, crash " + path) }
	for _, fail := range []func(player, string){failAnswers, crashLate} {
		for _, c := range []struct{ store, failed, want string }{
			{"run=2", "t/web", "reverting db=2@2 web=v1 side=v1"},
			{"run=2", "t/db", "halted db=2 web=2 side=2"},
			{"memory=99999999", "t/db", "reverting db=v1 web=v1 side=v1"},
		} {
			p := newShop(t, keptCodeLevel, "db volume; web; side")
			p.markAsProject(true)
			p.playHistory("apply db volume " + c.store + "; web run=2; side run=2, settle now")
			fail(p, c.failed)
			p.playHistory("settle now")
			p.expectCode(c.want)
		}
	}
}

func TestKeptCodeGetsANewSecretAndHoldsItsOwn(t *testing.T) {
	p := newShop(t, keptCodeLevel, "db volume; web")
	p.must(tree.Secrets{List: []tree.Secret{{Name: "t/key", Version: 1}}})
	p.playHistory("apply db volume run=2 secret=t/key; web run=2, settle now, crash t/web, " + passes)
	p.must(tree.Secrets{List: []tree.Secret{{Name: "t/key", Version: 2}}})
	p.playHistory(passes)
	p.expectCode("done db=2@2 web=v1")
	p.expect("2", p.tree.Program("t/db").SecretVersion)
	p.playHistory("apply db volume run=3; web")
	p.expect("[t/db]", p.tree.SecretUsers("t/key"))
}

func TestKeptSpecsOutlastTheHistory(t *testing.T) {
	p := newShop(t, keptCodeLevel, "db volume; web")
	p.playHistory(newStore + ", crash t/web, " + passes)
	for i := range MaxVersions {
		p.playHistory(fmt.Sprint("apply db volume run=x", i, "; web, settle now, crash t/db, ", passes))
	}
	p.expectCode("reverted db=2@2 web=v1")
	kept := p.tree.KeptSpecs()
	p.expect("1 [2] [t/db]", len(kept), kept[0].Children[0].Program.Argv, p.tree.KeptWorkers())
	p.expect("[{t/db-data t/db t/db 2}]", p.tree.Downgrades(new(p.tree.Spec())))
}

func TestRevertAfterARollbackEndsTheMix(t *testing.T) {
	p := newCustomers(t)
	p.playHistory(failsForLast)
	target, err := p.tree.RevertTarget()
	p.expect("1 <nil>", target, err)
	p.tree.DropVersions([]int{1})
	target, err = p.tree.RevertTarget()
	p.expect("3 <nil>", target, err)
}

// The new store may be the reason why the site does not recover, and the rollback then never ends.
func TestRevertIsPossibleWhileARollbackWaitsBesideKeptCode(t *testing.T) {
	p := newShop(t, keptCodeLevel, "db volume; web")
	p.playHistory(newStore + ", crash t/web, settle now, unready t/web, wait 2m")
	p.expectCode("reverting db=2@2 web=v1")
	target, err := p.tree.RevertTarget()
	p.expect("1 <nil>", target, err)
	p.playHistory("revert-to 1, " + passes)
	p.expect("[v1]", p.tree.Program("t/db").Argv)
}

func TestDowngrades(t *testing.T) {
	const v2, finished = "apply p named=9:100 volume run=2, ", passes + ", " + passes + ", " + passes
	for name, c := range map[string]struct{ steps, next, want string }{
		"new code":                         {failsForLast, "run=3", ""},
		"the kept code":                    {failsForLast, "run=2", ""},
		"the old code":                     {failsForLast, "", "t/p/a t/p/b"},
		"the old code with other settings": {failsForLast, "memory=99999999", "t/p/a t/p/b"},
		"a removed name":                   {failsForLast + ", names t/p remove=(a), settle now", "", "t/p/b t/p-data/a"},
		"after a finished update":          {v2 + finished, "", "t/p/a t/p/b t/p/c"},
		"new settings":                     {"apply p named=9:100 volume memory=99999999, " + finished, "", ""},
		"forward again":                    {v2 + finished + ", apply p named=9:100 volume, " + finished, "run=2", ""},
		"after a complete rollback":        {v2 + "settle now, crash t/p/a, " + passes, "", ""},
		"a revert":                         {v2 + "settle now", "revert", "t/p/a"},
		"a revert before the first start":  {v2 + "wait 1s", "revert", ""},
		"a revert to the kept code":        {failsForLast + ", " + v2 + "settle now", "revert", "t/p/c"},
		"a revert of a downgrade":          {v2 + finished + ", apply p named=9:100 volume, settle now", "revert", ""},
	} {
		t.Run(name, func(t *testing.T) {
			p := newCustomers(t)
			p.playHistory(c.steps)
			found := p.tree.DowngradesOfRevert()
			if c.next != "revert" {
				found = p.tree.Downgrades(new(p.editOf("p named=9:100 volume " + c.next).Spec))
			}
			var names []string
			for _, d := range found {
				names = append(names, cmp.Or(d.Path, d.Volume))
			}
			p.expect(c.want, strings.Join(names, " "))
		})
	}
}
