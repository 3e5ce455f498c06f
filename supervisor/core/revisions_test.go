package core

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

const revisionFile = "shop update=1:10s:revert\n  a run=%s"

// apply gives the tree revisionFile with another program. The other fields of the Edit come from in.
func (p player) apply(program string, in tree.Edit) {
	p.t.Helper()
	in.Spec = newPlayer(p.t, fmt.Sprintf(revisionFile, program)).tree.Spec()
	p.must(in)
}

// expectOrigin checks the origin of the current revision, apart from its place in the log.
func (p player) expectOrigin(want string) {
	p.t.Helper()
	o := p.tree.Origin()
	p.expect(want, fmt.Sprintf("by %q, message %q, rollback %v to %d, reason %q", o.By, o.Message, o.Rollback, o.Restores, o.Reason()))
}

func TestOriginOfRevisions(t *testing.T) {
	p := newPlayerAt(t, 2, fmt.Sprintf(revisionFile, "v1"), "start")
	p.tree.SetWall(5000)
	p.tree.SetCreator("ann", "first")
	p.expect("&{1 5000 ann first false 0 }", p.tree.Origin())
	p.twin = nil
	p.refresh()
	if p.tree.Digest(jsonHasher{t}) != p.twin.Digest(jsonHasher{t}) {
		t.Error("the digest does not cover the creator")
	}
	p.tree.SetWall(0)
	p.play("settle")

	p.apply("v2", tree.Edit{By: "bob (version 0 again)", Message: "second"})
	p.expectOrigin(`by "bob (version 0 again)", message "second", rollback false to 0, reason ""`)
	p.play("stopped shop/a", "crash shop/a", "settle")
	p.expectOrigin(`by "auto_revert", message "", rollback true to 1, reason "shop/a failed (exit code 1)"`)
	p.apply("v2", tree.Edit{By: "bob (version 2 again)", Restores: 2})
	p.expectOrigin(`by "bob", message "", rollback true to 2, reason ""`)
	p.play("revert")
	p.expectOrigin(`by "ann", message "", rollback true to 3, reason ""`)

	var history []string
	for _, v := range p.tree.Versions() {
		history = append(history, fmt.Sprint(v.Origin.Message, ":", v.Unfinished))
	}
	p.expect("[first:false second:true :false :true]", history)
}

func TestNoOriginBelowLevel2(t *testing.T) {
	p := newPlayerAt(t, 1, fmt.Sprintf(revisionFile, "v1"), "boot")
	p.apply("v2", tree.Edit{By: "bob"})
	p.apply("v3", tree.Edit{By: "bob"})
	p.expect("<nil> false", p.tree.Origin(), p.tree.Versions()[1].Unfinished)
}

func TestRevertTarget(t *testing.T) {
	p := newPlayer(t, fmt.Sprintf(revisionFile, "v1"), "boot")
	expect := func(want string) {
		t.Helper()
		if got := pair(p.tree.RevertTarget()); !strings.HasPrefix(got, want) {
			t.Errorf("got  %s\nwant %s...", got, want)
		}
	}
	expect("0 refused: no update of shop is under way, and the cluster has no earlier revision")
	p.apply("v2", tree.Edit{})
	p.play("settle")
	expect("0 refused: revision 2 of shop was applied before the cluster was upgraded")

	p.rig.level = 2
	p.apply("v3", tree.Edit{})
	expect("0 <nil>")
	p.play("settle")
	expect("2 <nil>")

	p.apply("v2", tree.Edit{Restores: 2})
	expect("0 refused: shop is already being rolled back to revision 2")
	p.play("pause")
	expect("0 <nil>")
	p.play("resume", "settle")
	expect("0 refused: revision 4 of shop is already a rollback, and going back one revision would deploy revision 3")

	p.apply("v5", tree.Edit{})
	p.apply("v6", tree.Edit{})
	p.play("settle")
	expect("0 refused: the update of shop to the previous revision, 5, never finished")
}

func TestRolloutStatusSaysWhyItWaits(t *testing.T) {
	const file = "shop update=1:10s:canary1\n  web replicas=2 secret_env=shop/db run=%s"
	p := newPlayerAt(t, 2, fmt.Sprintf(file, "v1"), "boot", "secrets shop/db=5", "pause")
	expect := func(want string) {
		t.Helper()
		r, _ := p.tree.Rollout()
		p.expect(want, fmt.Sprintf("paused %v, canary %v, only secrets %v", r.Paused, r.Canary, r.OnlySecrets))
	}
	expect("paused true, canary false, only secrets true")
	p.play("resume", "settle")
	p.edit(fmt.Sprintf(file, "v2"))
	expect("paused false, canary false, only secrets false")
	p.play("settle")
	expect("paused true, canary true, only secrets false")
}

// TestPlacementOfInstanceAddedDuringRollout checks that a new replica gets the placement of the previous revision with
// its program. An each_node instance gets the newest placement, since only that is known to fit its node.
func TestPlacementOfInstanceAddedDuringRollout(t *testing.T) {
	p := newPlayerAt(t, 2, "shop update=1:10s\n  web replicas=2 needs=old\n  logs each_node needs=on-n1", "boot")
	p.edit("shop update=1:10s\n  web replicas=2 needs=new run=v2\n  logs each_node needs=on-n2 run=v2")
	p.play("scale shop/web 3")
	for path, want := range map[string]string{"shop/web/3": "[v1] old", "shop/logs/n2": "[v1] on-n2"} {
		spec := p.inspect(path).Spec()
		p.expect(want, spec.Program.Argv, spec.Placement.Needs["label"])
	}
	p.play("scale shop/web 1")
	p.expect("0", p.child("shop/web/2").Revision) // it is leaving
}

func TestRollbackSpec(t *testing.T) {
	p := newPlayerAt(t, 2, fmt.Sprintf(revisionFile, "v1"), "boot")
	p.expect("<nil>", p.tree.RollbackSpec())
	p.apply("v2", tree.Edit{})
	p.expect("[v1]", p.tree.RollbackSpec().Children[0].Program.Argv)
}

func TestWorkerHasThePreviousRevisionUntilItsTurn(t *testing.T) {
	p := newPlayerAt(t, admissionLevel, "t update=1:10s\n  a\n  b\n  c", "boot")
	p.edit("t update=1:10s\n  a run=2\n  b run=2\n  c")
	p.expect("2 1 2", p.child("t/a").Revision, p.child("t/b").Revision, p.child("t/c").Revision)
}

func TestInstanceAddedDuringRolloutGetsThePreviousRevisionFromLevel2(t *testing.T) {
	for level, want := range map[int]string{admissionLevel - 1: "[2]", admissionLevel: "[v1]"} {
		p := newPlayerAt(t, level, "t update=1:10s\n  web pool=2:3", "boot")
		p.edit("t update=1:10s\n  web pool=2:3 run=2")
		p.play("scale t/web 3")
		p.expect(want, p.tree.Program("t/web/3").Argv)
	}
}
