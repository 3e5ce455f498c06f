package core

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// runWeb returns a tree at level 3 in which all instances of t/web serve.
func runWeb(t *testing.T, replicas int, changes ...func(*tree.Spec)) *walk {
	w := newWalk(t, webSpec(replicas, changes...))
	w.level = takeoverLevel
	w.obeyAll()
	return w
}

func newProgram(s *tree.Spec) { s.Children[0].Program.Argv = []string{"v2"} }

func stopFirst(s *tree.Spec) { s.Update.Order = tree.StopFirst }

func withVolumes(volumes ...tree.Volume) func(*tree.Spec) {
	return func(s *tree.Spec) { s.Children[0].Program.Volumes = volumes }
}

// withDatabase adds the child t/db, which has a volume of its own.
func withDatabase(command string) func(*tree.Spec) {
	return func(s *tree.Spec) {
		program := &tree.Program{Argv: []string{command}, Volumes: []tree.Volume{{Name: "db"}}}
		s.Children = append(s.Children, tree.ChildSpec{ID: "db", RestartType: tree.Permanent, Program: program})
	}
}

func (w *walk) trials() (all []tree.Ref) {
	w.tree.EachTrial(func(worker tree.Ref, _ time.Duration, _ tree.UpdatePolicy) { all = append(all, worker) })
	return all
}

// obeyUntilTrial returns the first worker that serves with its update.
func (w *walk) obeyUntilTrial() tree.Ref {
	w.Helper()
	for range 50 {
		if all := w.trials(); len(all) > 0 {
			return all[0]
		}
		w.obey(allNodes)
	}
	w.Fatalf("no worker serves with its update: %+v", w.tree.Children())
	return tree.Ref{}
}

func TestErrorsRollBackOrHaltAnUpdate(t *testing.T) {
	type changes = []func(*tree.Spec)
	own, shared := withVolumes(tree.Volume{Name: "data"}), withVolumes(tree.Volume{Name: "data", Shared: true})
	noRevert := func(s *tree.Spec) { s.Update.AutoRevert = false }
	replicatedDatabase := func(s *tree.Spec) { withDatabase("db")(s); s.Children[1].Replicas = 2 }
	newDatabase := func(s *tree.Spec) { s.Children[1].Program.Argv = []string{"db2"} }
	for name, c := range map[string]struct {
		both, after changes
		url, why    string
		want        tree.RolloutPhase
	}{
		"own answers":         {why: "7 of its 9 answers had a 5xx status, compared with 1% without the update", want: tree.RolloutReverting},
		"behind a site":       {url: "a.test", why: "7 of 9 answers of a.test had a 5xx status, compared with 1% before the update", want: tree.RolloutReverting},
		"shared volume":       {both: changes{shared}, want: tree.RolloutReverting},
		"unchanged database":  {both: changes{replicatedDatabase}, want: tree.RolloutReverting},
		"database that waits": {both: changes{withDatabase("db")}, after: changes{newDatabase}, want: tree.RolloutReverting},
		"own volume":          {both: changes{own}, why: "t/web/1 has a volume", want: tree.RolloutHalted},
		"no auto_revert":      {both: changes{own, noRevert}, why: "1% without the update", want: tree.RolloutHalted},
	} {
		t.Run(name, func(t *testing.T) {
			both := append(c.both, stopFirst)
			w := runWeb(t, 2, both...)
			w.must(tree.Edit{Spec: webSpec(2, slices.Concat(both, c.after, changes{newProgram})...), By: "ann"})
			w.must(tree.FailUpdate{Ref: w.obeyUntilTrial(), URL: c.url, Errors: 7, Requests: 9, Usual: 1})
			r, _ := w.tree.Rollout()
			if r.Phase != c.want || !strings.Contains(r.Why, c.why) || strings.Contains(r.Why, "volume") != (name == "own volume") || len(w.trials()) > 0 {
				t.Errorf("the rollout is %+v, with the trials %v", r, w.trials())
			}
		})
	}
}

func TestErrorsHaltAnUpdateOfSecrets(t *testing.T) {
	w := runWeb(t, 2, stopFirst, func(s *tree.Spec) { s.Children[0].Program.SecretEnv = map[string]string{"KEY": "t/key"} })
	w.must(tree.Secrets{List: []tree.Secret{{Name: "t/key", Version: 1}}, By: "ann"})
	worker := w.obeyUntilTrial()
	if routes := w.tree.FormerRoutes(); routes != nil {
		t.Errorf("the former routes are %v", routes)
	}
	w.must(tree.FailUpdate{Ref: worker, Errors: 7, Requests: 9})
	if r, _ := w.tree.Rollout(); r.Phase != tree.RolloutHalted {
		t.Errorf("the rollout is %+v", r)
	}
}

func TestLateReportsOfErrorsAreStale(t *testing.T) {
	w := runWeb(t, 2, stopFirst)
	w.must(tree.Edit{Spec: webSpec(2, stopFirst, newProgram), By: "ann"})
	if all := w.trials(); len(all) > 0 {
		t.Errorf("%v is on trial before it serves", all)
	}
	worker := w.obeyUntilTrial()
	expectStale := func(ref tree.Ref) {
		if _, err := w.step(tree.FailUpdate{Ref: ref}); !errors.Is(err, tree.ErrStale) {
			t.Errorf("%v: got %v", ref, err)
		}
	}
	expectStale(tree.Ref{Path: "t/none"})
	expectStale(tree.Ref{Path: worker.Path, Epoch: worker.Epoch - 1})
	expectStale(w.expectOrder("t/web/2", tree.Run).Ref)
	w.must(tree.FailUpdate{Ref: worker})
	for range 20 { // the rollback has trials too, but errors do not fail them
		w.obey(allNodes)
		expectStale(tree.Ref{Path: worker.Path, Epoch: w.tree.nodes.byPath[worker.Path].life.Epoch})
		if all := w.trials(); len(all) > 0 {
			t.Fatalf("%v is on trial during the rollback", all)
		}
	}
}

func TestFormerRoutesLastAsLongAsTheRollout(t *testing.T) {
	at := func(url string) func(*tree.Spec) {
		return func(s *tree.Spec) { s.Children[0].Sites = []tree.Site{{Port: "http", URLs: []string{url}}} }
	}
	w := runWeb(t, 2, at("http://old.test"))
	w.must(tree.Edit{Spec: webSpec(2, at("http://new.test"), newProgram), By: "ann"})
	if now, former := w.tree.Routes(), w.tree.FormerRoutes(); len(now) != 1 || len(former) != 1 || now[0].Host != "new.test" || former[0].Host != "old.test" {
		t.Errorf("the routes are %v, and the former routes are %v", now, former)
	}
	w.obeyAll()
	if former := w.tree.FormerRoutes(); former != nil {
		t.Errorf("after the update, the former routes are %v", former)
	}
}

func TestErrorsRollBackAVolumeOwnerWithTheSameCode(t *testing.T) {
	database := func(id, image, value string) tree.Spec {
		spec, _ := parseSpec("t update=1:10s:revert\n  " + id + " secret_env=t/@" + value)
		p := spec.Children[0].Program
		p.Volumes = []tree.Volume{{Name: "data", Path: "/data"}}
		p.Container = &tree.Container{Image: "db", Folders: []tree.Files{{Arch: "amd64", Digest: "sha256:" + strings.Repeat(image, 64)}}}
		return spec
	}
	for _, c := range []struct {
		id, image, value string
		halts            bool
	}{{"db", "1", "b", false}, {"sql", "1", "b", false}, {"db", "2", "b", true}, {"sql", "2", "a", true}} {
		w := newWalk(t, database("db", "1", "a"))
		w.level = finishedLevel
		w.obeyAll()
		w.must(tree.Edit{Spec: database(c.id, c.image, c.value)})
		w.must(tree.FailUpdate{Ref: w.obeyUntilTrial(), Errors: 7, Requests: 9})
		if r, _ := w.tree.Rollout(); (r.Phase == tree.RolloutHalted) != c.halts {
			t.Errorf("%+v: the rollout is %s", c, r.Phase)
		}
	}
}

func TestErrorsOnlyHaltWhileAnotherChildIsDown(t *testing.T) {
	w := runWeb(t, 2, stopFirst)
	w.must(tree.Edit{Spec: webSpec(2, stopFirst, newProgram), By: "ann"})
	w.must(tree.FailUpdate{Ref: w.obeyUntilTrial(), Errors: 9, Requests: 9, Down: "t/db"})
	if r, _ := w.tree.Rollout(); r.Phase != tree.RolloutHalted || !strings.Contains(r.Why, "t/db") {
		t.Errorf("the rollout is %+v", r)
	}
}

func TestNewEncryptedValueCountsAsNewCodeBelowLevel4(t *testing.T) {
	const database = "t update=1:10s:revert\n  db volume secret_env=t/@"
	for level, want := range map[int]string{finishedLevel - 1: "halted", finishedLevel: "reverting"} {
		p := newPlayerAt(t, level, database+"a", "boot")
		p.edit(database + "b")
		p.play("settle now")
		p.must(tree.FailUpdate{Path: "t/db", Epoch: p.epoch("t/db"), Errors: 7, Requests: 9})
		p.expect(want, p.tree.updates.rollout.Phase)
	}
}
