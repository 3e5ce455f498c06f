package core

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// formText returns a version of a project whose service web has the given keys.
func formText(version int, keys string) string {
	return fmt.Sprintf(`t edition=2 update=1:10s:revert:per_child:1m max=100
  db
  migrate transient run=%d starts_after=db:ready
  web run=%[1]d port=80 starts_after=migrate:finished %s`, version, keys)
}

// newChangeOfForm returns a project whose second revision is running its migration.
func newChangeOfForm(t *testing.T, level int, before, after string) player {
	p := newPlayerAt(t, level, formText(1, before))
	p.markAsProject(true)
	p.play("boot", "exit t/migrate", "settle")
	p.edit(after)
	p.play("settle now", "restore")
	p.refresh()
	return p
}

// describeWeb lists the processes of web, with their versions.
func (p player) describeWeb() string {
	var all []string
	for _, o := range p.tree.Orders("n1") {
		if strings.HasPrefix(o.Path, "t/web") {
			all = append(all, o.Path[2:]+"="+o.Program.Argv[0])
		}
	}
	return strings.Join(all, " ")
}

func TestOldFormServesDuringTheMigration(t *testing.T) {
	const finish, fail = "exit t/migrate, settle", "crash t/migrate, settle"
	for _, c := range []struct{ before, after, events, want string }{
		{"replicas=2", "volume", "at 30s", "web/1=1 web/2=1"},
		{"replicas=1", "volume", "crash t/web/1, at 30s, settle now", "web/1=1"},
		{"replicas=1", "volume", "pause, " + finish, "web/1=1"},
		{"replicas=1", "volume", "pause, " + finish + ", resume, settle", "web=2"},
		{"replicas=1", "volume", "stop t/web, " + finish, ""},
		{"replicas=1", "volume", "stop t/web, " + finish + ", start t/web, settle", "web=2"},
		{"volume", "", "scale t/web 0, settle now", ""},
		{"each_node", "volume", "at 30s", "web/n1=1"},
		{"replicas=2", "", "scale t/web 2, " + finish, "web/1=2 web/2=2"},
		{"volume", "replicas=2", "scale t/web 1, " + finish, "web/1=2"},
		{"replicas=1", "", "scale t/web 2, settle now", "web/1=1 web/2=1"},
		{"replicas=1", "", "scale t/web 2, " + finish, "web/1=2 web/2=2"},
		{"", "", "scale t/web 2, settle now", "web/1=1 web/2=1"},
		{"", "", "scale t/web 2, " + finish, "web/1=2 web/2=2"},
		{"", "", "pause, scale t/web 3, scale t/web 2, resume, " + fail, "web/1=1 web/2=1"},
		{"volume", "", "scale t/web 2, settle now", "web=1"},
		{"volume", "", "scale t/web 2, " + finish, "web/1=2 web/2=2"},
		{"volume", "replicas=1", "at 30s", "web=1"},
		{"volume", "replicas=1", "scale t/web 2, settle now", "web=1"},
		{"volume", "replicas=1", "scale t/web 2, " + finish, "web/1=2 web/2=2"},
		{"volume", "replicas=1", "scale t/web 0, settle now", ""},
		{"volume", "replicas=1", "stop t/web, settle now, start t/web, settle now", ""},
		{"volume", "replicas=1", "stop t/web, settle now, start t/web, " + fail, "web=1"},
		{"volume", "replicas=1", "exit t/migrate, settle now, crash t/web/1, settle", "web=1"},
		{"volume", "replicas=1", "delete, settle", ""},

		// Only the last of these may overlap.
		{"replicas=1", "volume", "exit t/migrate, advance, place t/web n1", "web/1=1"},
		{"volume", "replicas=1", "exit t/migrate, advance, place t/web/1 n1", "web=1"},
		{"", "replicas=1", "exit t/migrate, settle now", "web/1=2 web=1"},
	} {
		t.Run(c.before+" to "+c.after+": "+c.events, func(t *testing.T) {
			p := newChangeOfForm(t, 6, c.before, formText(2, c.after))
			p.play(strings.Split(c.events, ", ")...)
			p.refresh()
			p.expect(c.want, p.describeWeb())
		})
	}
}

func TestOldFormSurvivesAFailedMigration(t *testing.T) {
	changes := map[string][2]string{"t/web/1": {"replicas=1", "volume"}, "t/web": {"volume", "replicas=1"}}
	for path, keys := range changes {
		p := newChangeOfForm(t, 6, keys[0], formText(2, keys[1]))
		epoch := p.epoch(path)
		p.play("crash t/migrate", "settle")
		p.expectRunning("reverted() db=v1 " + path[2:] + "=1")
		p.expect("true", p.epoch(path) == epoch)
	}
}

func TestOldFormStopsAtOnce(t *testing.T) {
	next := formText(2, "volume")
	withoutPolicy := strings.Replace(next, "update=1:10s:revert:per_child:1m", "", 1)
	for level, text := range map[int]string{5: next, 6: withoutPolicy} {
		p := newChangeOfForm(t, level, "replicas=1", text)
		p.expect("", p.describeWeb())
	}
}

func TestOldFormNamesItsNextVolumes(t *testing.T) {
	for _, c := range []struct{ before, after, path, want string }{
		{"replicas=1", "", "t/web/1", "[t/files t/own]"},
		{"volume", "replicas=2", "t/web", "[t/files t/own]"},
		{"replicas=2", "replicas=2", "t/web/2", "[t/files t/own/2]"},
	} {
		p := newChangeOfForm(t, 6, c.before, formText(2, c.after+" shared=files"))
		spec, _ := parseSpec(formText(2, c.after))
		spec.Children[2].Program.Volumes = []tree.Volume{{Name: "files", Shared: true}, {Name: "own"}}
		p.must(tree.Edit{Spec: spec})
		shared, afterUpdate := p.tree.SharedVolumes(c.path)
		p.expect("[] "+c.want, shared, afterUpdate)
	}
}

func TestWorkerWithoutUpdateHasNoNextVolumes(t *testing.T) {
	p := newPlayerAt(t, 6, "t\n  web shared=files", "boot")
	shared, afterUpdate := p.tree.SharedVolumes("t/web")
	p.expect("[t/files] []", shared, afterUpdate)
}

// newExtraOnTrial returns a project whose second revision has migrated, and so far runs only in the extra instance web/2.
func newExtraOnTrial(t *testing.T, level int) player {
	p := newChangeOfForm(t, level, "replicas=1", formText(2, "replicas=1"))
	p.play("exit t/migrate", "settle now")
	return p
}

func TestOldFormKeepsItsExtraInstance(t *testing.T) {
	p := newExtraOnTrial(t, 6)
	p.edit(formText(3, "volume"))
	p.play("settle now")
	p.expect("web/1=1 web/2=2", p.describeWeb())
}

func TestExtraInstanceNeedsNoNodeDuringAMigration(t *testing.T) {
	for level, want := range map[int]string{5: "0", 6: "1"} {
		p := newExtraOnTrial(t, level)
		p.edit(formText(3, "replicas=1"))
		p.play("settle now", "lose n1 tied=(t/db,t/migrate,t/web/1)", "at 30s")
		_, _ = p.step(tree.Advance{}) // it is stale if the extra instance may wait
		p.expect(want, p.tree.extras.counts["t/web"])
	}
}

func TestServiceThatHasNeverStartedKeepsNoOldForm(t *testing.T) {
	p := newPlayerAt(t, 6, formText(1, "replicas=1"), "compose", "boot")
	p.edit(formText(2, "volume"))
	p.expect("true", p.tree.nodes.byPath["t/web"].isWorker())
}

func TestNewFormWaitsForNoSiblingOnceItHasItsTurn(t *testing.T) {
	p := newChangeOfForm(t, 6, "replicas=1", formText(2, "volume"))
	p.play("exit t/migrate", "advance", "restart t/migrate", "settle now")
	p.expect("web=2", p.describeWeb())
}

func TestNewInstanceOfAnOldFormWaitsWithThePreviousRevision(t *testing.T) {
	p := newChangeOfForm(t, 6, "each_node", formText(2, "volume"))
	p.play("nodes are=(n1,n2,n3,n9)", "settle now nodes=(n9)")
	status, _ := p.tree.Child("t/web/n9")
	p.expect("running 1 [1]", status.Phase, status.Revision, p.tree.Program("t/web/n9").Argv)
}

func TestNewInstanceOfAnOldFormRunsTheProgramOfTheOthers(t *testing.T) {
	p := newPlayerAt(t, 6, formText(1, "each_node"), "compose", "nodes are=(n1)", "boot", "exit t/migrate", "settle")
	p.edit(formText(2, "each_node"))
	p.play("settle now", "exit t/migrate", "settle now")
	p.edit(formText(3, "volume"))
	p.play("nodes are=(n1,n9)")
	p.expect("[2] [2]", p.tree.Program("t/web/n1").Argv, p.tree.Program("t/web/n9").Argv)
}

func TestChangeOfFormLeavesOtherUpdatesInTheRollout(t *testing.T) {
	const mail = "\n  mail starts_after=migrate:finished"
	p := newPlayerAt(t, 6, formText(1, "replicas=1")+mail, "compose", "boot", "exit t/migrate", "settle")
	p.edit(formText(2, "volume") + mail + " run=2")
	p.play("settle now", "exit t/migrate", "stop t/mail", "advance")
	r, _ := p.tree.Rollout()
	p.expect("2 3 [t/web]", r.Done, r.Total, r.Trying)
}

// One input must not both start and remove a worker.
func TestOldFormWithANewInstanceGivesWayInTheNextStep(t *testing.T) {
	p := newChangeOfForm(t, 6, "each_node", formText(2, "volume"))
	p.play("exit t/migrate", "nodes are=(n1,n2,n3,n9)")
	p.expect("false", p.tree.nodes.byPath["t/web"].isWorker())
	p.play("advance")
	p.expect("true", p.tree.nodes.byPath["t/web"].isWorker())
}

func TestShapeHasTheOldFormUntilTheMigrationHasFinished(t *testing.T) {
	p := newProjectWith(t, deployLevel, "m transient; web starts_after=m:finished")
	p.playHistory("exit t/m, settle now, apply m transient run=2; web replicas=2 starts_after=m:finished, settle now")
	p.expect("0", len(p.tree.Shape().Children[1].Children))
	p.playHistory("exit t/m, settle now")
	p.expect("2", len(p.tree.Shape().Children[1].Children))
}
