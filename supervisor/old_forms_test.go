package supervisor

import (
	"fmt"
	"strings"
	"testing"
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
	p := newChangeOfForm(t, 6, "replicas=1", formText(2, "shared=files"))
	shared, afterUpdate := p.tree.SharedVolumes("t/web/1")
	p.expect("[] [t/files]", shared, afterUpdate)
}
