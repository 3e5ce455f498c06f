package core

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// checkNamedPools holds what the tree derives about its named pools against a recount.
func (r *rig) checkNamedPools() {
	r.Helper()
	for pool, names := range r.tree.AllNames() {
		want := make(map[string]int)
		for _, name := range names {
			if host := r.tree.nodes.byPath[pool+"/"+name].life.Node; host != "" {
				want[host]++
			}
		}
		if got, _ := r.tree.CountPlacedNames(pool); !maps.Equal(got, want) || !slices.IsSorted(names) {
			r.Fatalf("%s has %v, and counts %v; a recount gives %v", pool, names, got, want)
		}
	}
}

// newTenants starts a tree with the pool t/p, in which the instances a, b and c are steady.
func newTenants(t *testing.T, children string) player {
	p := newShop(t, failingLevel, children)
	p.playHistory("names t/p add=(a,b,c), settle now, wait 2m")
	return p
}

// expectPool checks the phase of the rollout, and the program and the phase of each instance of t/p.
func (p player) expectPool(want string) {
	p.t.Helper()
	got := []any{"done"}
	if r, isKnown := p.tree.Rollout(); isKnown {
		got[0] = r.Phase
	}
	for _, n := range p.tree.nodes.byPath["t/p"].children {
		state := ""
		if n.life.Phase != tree.PhaseRunning {
			state = ":" + string(n.life.Phase)
		}
		got = append(got, n.instanceName()+"="+n.spec.Program.Argv[0]+state)
	}
	p.expect(want, got...)
}

func (p player) expectRefusal(in tree.Input, want string) {
	p.t.Helper()
	if _, err := p.step(in); !errors.Is(err, tree.ErrRefused) || !strings.Contains(err.Error(), want) {
		p.t.Errorf("got %v, want a refusal with %q", err, want)
	}
}

func (p player) editOf(children string) tree.Edit {
	spec, err := parseSpec(servedPolicy + "\n  " + children)
	if err != nil {
		p.t.Fatal(err)
	}
	return tree.Edit{Spec: spec, By: "ann"}
}

func TestChangeOfNamesIsIdempotentAndMakesNoRevision(t *testing.T) {
	p := newTenants(t, "p named=4")
	epoch := p.child("t/p/a").Epoch
	for range 2 {
		p.playHistory("names t/p add=(a,d,d,aa) remove=(b,x), settle now")
		p.expectPool("done a=v1 aa=v1 c=v1 d=v1")
	}
	p.expect("1 true", p.tree.Version(), p.child("t/p/a").Epoch == epoch)
	_, order, _ := p.tree.Order("t/p/aa")
	p.expect("aa", order.Instance)
}

func TestRefusedChangeOfNames(t *testing.T) {
	p := newTenants(t, "p named=4; w")
	for _, name := range []string{"", "A", "a b", "a/b", "..", "a.b", "-a", "a-", "12", "é", "a\x1e", strings.Repeat("a", 49)} {
		p.expectRefusal(tree.ChangeNames{Path: "t/p", Add: []string{"good", name}}, "cannot be the name")
	}
	p.expectRefusal(tree.ChangeNames{Path: "t/p", Add: []string{"d", "e"}}, "would have 5 names, and its max is 4")
	p.expectRefusal(tree.ChangeNames{Path: "t/p", Add: []string{"a"}, Remove: []string{"a"}}, "both added and removed")
	p.expectRefusal(tree.ChangeNames{Path: "t/p", Remove: slices.Repeat([]string{"a"}, 10_001)}, "at most 10000 names")
	for _, path := range []string{"t", "t/w", "t/p/a"} {
		p.expectRefusal(tree.ChangeNames{Path: path, Add: []string{"d"}}, "is not a pool with named")
	}
	p.expectRefusal(tree.Scale{Path: "t/p", Size: 1}, "is a named pool")
	p.play("delete")
	p.expectRefusal(tree.ChangeNames{Path: "t/p", Add: []string{"d"}}, "deleted")
}

func TestNoEditLosesAName(t *testing.T) {
	p := newTenants(t, "p named=4")
	for _, children := range []string{"q named=4", "p", "p pool=3:4", "p supervisor\n    a"} {
		p.expectRefusal(p.editOf(children), "lacks the named pool t/p")
	}
	p.expectRefusal(p.editOf("p named=1\n  q pool=0:99997"), "above their max")
	p.playHistory("apply p named=1, settle now, names t/p add=(a)")
	p.expectRefusal(tree.ChangeNames{Path: "t/p", Add: []string{"d"}}, "its max is 1")
	p.expect("4", p.tree.Most())
	p.playHistory("names t/p remove=(b), revert-to 1, settle")
	p.expectPool("done a=v1 c=v1")
	p.playHistory("names t/p remove=(a,c), apply p pool=1:4, settle")
	p.expectPool("done 1=v1")
	p.playHistory("apply p named=4, settle")
	p.expectPool("done")
}

func TestFailedUpdateKeepsThePoolThatItHasAdded(t *testing.T) {
	p := newShop(t, failingLevel, "w")
	p.playHistory("apply w run=2; p named=4, names t/p add=(a), settle now, crash t/w, settle now")
	p.expectPool("halted a=v1")
}

func TestNameThatReturnsWaitsForItsProcess(t *testing.T) {
	p := newTenants(t, "p named=4 exclusive volume")
	epoch := p.child("t/p/a").Epoch
	p.playHistory("names t/p remove=(a), names t/p add=(a)")
	_, order, _ := p.tree.Order("t/p/a")
	p.expect("true true [t/p-data/a]", order.Action == tree.Halt, order.Epoch == epoch, p.tree.Volumes("t/p/a"))
	p.play("settle now")
	p.expectPool("done a=v1 b=v1 c=v1")
}

func TestBrokenNameHarmsNoOther(t *testing.T) {
	for name, steps := range map[string]string{
		"at its restart limit": "crash t/p/a, settle now, crash t/p/a",
		"with a fatal exit":    "crash t/p/a fatal",
	} {
		t.Run(name, func(t *testing.T) {
			p := newTenants(t, "p named=4:1")
			p.playHistory(steps + ", settle now")
			p.expectPool("done a=v1:failed b=v1 c=v1")
			p.expect("true t/p/b", p.tree.Dependency("t").Up, p.tree.Ladder("t/p/b", p.now)[0].Ends)
		})
	}
	t.Run("a later sibling starts", func(t *testing.T) {
		p := newTenants(t, "p named=4")
		p.playHistory("names t/p add=(d), apply p named=4; w starts_after=p:ready, place t/w n1")
		_, _, isOrdered := p.tree.Order("t/w")
		p.expect("true", isOrdered)
	})
	t.Run("a drain goes on", func(t *testing.T) {
		p := newTenants(t, "p named=4")
		p.playHistory("unready t/p/a, drain n1")
		p.expectPool("done a=v1:stopping b=v1:stopping c=v1:stopping")
	})
	t.Run("a rolling restart goes on", func(t *testing.T) {
		p := newTenants(t, "p named=4:100")
		p.playHistory("loop p/a, restart t/p rolling, settle now, crash t/p/a, settle")
		p.expect("true", p.child("t/p/c").Since > 2*time.Minute)
	})
}

func TestUpdateOfNamedPool(t *testing.T) {
	const pool, next = "p named=9:100", "apply p named=9:100 run=2, settle now"
	for name, c := range map[string]struct{ steps, want string }{
		"a healthy instance goes first":       {"loop p/a, " + next, "updating a=v1 b=2 c=v1"},
		"one crash puts an instance behind":   {"crash t/p/a, settle now, " + next, "updating a=v1 b=2 c=v1"},
		"an old crash does not":               {"crash t/p/a, settle now, wait 2m, " + next, "updating a=2 b=v1 c=v1"},
		"a broken instance needs no trial":    {"loop p/a, " + next + ", wait 10s, settle now, crash t/p/a, settle", "done a=2 b=2 c=2"},
		"a bad revision reaches one instance": {"loop p/a, " + next + ", names t/p add=(d), settle now", "updating a=v1 b=2 c=v1 d=v1"},
		"it is rolled back":                   {next + ", names t/p add=(d) remove=(b), crash t/p/a, settle", "reverted a=v1 c=v1 d=v1"},
		"a proven revision is given to new names": {next + ", wait 10s, names t/p add=(d), settle now, wait 10s, settle now, wait 10s",
			"done a=2 b=2 c=2 d=2"},
		"a halted revision is not":     {next + ", wait 10s, pause, names t/p add=(d), settle now", "halted a=2 b=2 c=v1 d=v1"},
		"a later trial can still fail": {next + ", wait 10s, settle now, crash t/p/b, settle", "reverted a=v1 b=v1 c=v1"},
		"the instance on trial leaves": {next + ", names t/p remove=(a), settle now", "updating b=2 c=v1"},
		"a fix reaches a pool that is broken as a whole": {"names t/p remove=(c), loop p/a, crash t/p/b, settle now, crash t/p/b, " + next,
			"updating a=2 b=2"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newTenants(t, pool)
			p.playHistory(c.steps)
			p.expectPool(c.want)
		})
	}
}

func TestRollbackDoesNotWaitForAName(t *testing.T) {
	const reverts = "apply p named=9 run=2, settle now, wait 10s, settle now, crash t/p/b, settle now, wait 10s, "
	for name, steps := range map[string]string{
		"it crashes": "settle now, crash t/p/a, wait 1s",
		"it hangs":   "stopped t/p/a, wait 1m, wait 1s",
	} {
		t.Run(name, func(t *testing.T) {
			p := newTenants(t, "p named=9")
			p.playHistory(reverts + steps)
			p.expectPool("reverted a=v1:starting b=v1 c=v1")
		})
	}
}

func TestCanaryOfNamedPoolProvesNothingWithoutApproval(t *testing.T) {
	const policy = "t update=1:10s:revert:canary1 max=100\n  p named=9"
	p := newPlayerAt(t, failingLevel, policy, "start", "names t/p add=(a,b)", "settle now")
	p.edit(policy + " run=2")
	p.playHistory("settle now, wait 10s, names t/p add=(c), settle now")
	p.expectPool("halted a=2 b=v1 c=v1")
	p.playHistory("resume, names t/p add=(d), settle now")
	p.expectPool("updating a=2 b=2 c=v1 d=2")
}

func TestUpdateDoesNotRunAFinishedNameAgain(t *testing.T) {
	p := newTenants(t, "p named=9 transient")
	p.playHistory("exit t/p/a, apply p named=9 transient run=2, exit t/p/c, settle")
	p.expectPool("done a=2:finished b=2 c=2:finished")
}

func TestNewNameDoesNotOvertakeAMigration(t *testing.T) {
	const children = "m transient; p named=9 starts_after=m:finished"
	p := newShop(t, failingLevel, children)
	p.playHistory("names t/p add=(a), settle now")
	p.expectPool("done a=v1:starting")
	p.playHistory("exit t/m, settle now, apply m transient run=2; p named=9 run=2 starts_after=m:finished, names t/p add=(b), settle now")
	p.expectPool("updating a=v1 b=v1")
}

func TestRecheckReachesNamedInstances(t *testing.T) {
	p := newTenants(t, "p named=9; q named=9; w")
	p.play("names t/q add=(x)")
	var paths []string
	for part := 1; p.tree.Recheck(part); part++ {
		paths = append(paths, strings.Split(p.hashedByDigest()[0], `"`)[3])
	}
	p.expect("[t/p t/q t/w t/p/a t/p/b t/p/c t/q/x]", paths)
}

// TestRandomChangesOfNames mixes changes of names with other inputs. The rig compares the tree with a restored copy after each.
func TestRandomChangesOfNames(t *testing.T) {
	seeds := uint64(100)
	if testing.Short() {
		seeds = 8
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			pick := func(all ...string) string { return all[random.IntN(len(all))] }
			strategy, keys := pick("one_for_one", "rest_for_one", "one_for_all"), pick("", "exclusive", "volume", "transient", "on_exhausted=5s")
			file := func() string {
				return fmt.Sprintf("t %s update=2:10s:revert:1m max=100\n  v\n  p named=%s:2 run=%s %s\n  w", strategy, pick("2", "9"), pick("1", "2"), keys)
			}
			p, want := newPlayerAt(t, failingLevel, file(), "start"), make(map[string]bool)
			for range 60 {
				name := pick("a", "b", "c", "d")
				switch kind := pick("add", "add", "remove", "edit", "obey", "obey", "obey", "other", "other"); kind {
				case "add", "remove":
					if out := p.try("names t/p " + kind + "=(" + name + ")"); !strings.HasPrefix(out, "refused") {
						want[name] = kind == "add"
					}
				case "edit":
					p.edit(file())
				case "obey":
					for range random.IntN(8) {
						p.obey(p.nodes)
					}
				default:
					p.try(pick("crash", "crash", "exit", "stop", "start", "restart", "rest", "wake", "move") + " " + pick("t/p/"+name, "t/p/"+name, "t/p", "t/v", "t"))
				}
			}
			maps.DeleteFunc(want, func(_ string, exists bool) bool { return !exists })
			names, _ := p.tree.Names("t/p")
			p.expect(fmt.Sprint(slices.Sorted(maps.Keys(want))), names)
			p.playHistory("delete, settle")
			p.expect("true", p.tree.Gone())
		})
	}
}
