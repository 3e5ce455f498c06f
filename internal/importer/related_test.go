package importer

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// relatedCase is an import that depends on other files.
type relatedCase struct {
	name  string
	path  string            // the file to import
	files map[string]string // a text "-> TARGET" makes a symbolic link
	// want has texts that the result must have, and texts after a ! that it must not have. Runs of white
	// space count as one space, and DIR is the folder of the files.
	want []string
}

func (c relatedCase) run(t *testing.T, o Options) {
	dir := t.TempDir()
	for name, text := range c.files {
		path := filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o700))
		if target, isLink := strings.CutPrefix(text, "-> "); isLink {
			must(t, os.Symlink(target, path))
		} else {
			must(t, os.WriteFile(path, []byte(text), 0o600))
		}
	}
	path := filepath.Join(dir, c.path)
	data, err := os.ReadFile(Locate(path))
	must(t, err)
	text, _ := imported(t, path, string(data), o)
	flat := strings.Join(strings.Fields(strings.ReplaceAll(text, dir, "DIR")), " ")
	for _, want := range c.want {
		if part, isUnwanted := strings.CutPrefix(want, "!"); strings.Contains(flat, part) == isUnwanted {
			t.Errorf("%s: want %q in\n%s", c.name, want, text)
		}
	}
}

const (
	libUnits   = "usr/lib/systemd/system/"
	runUnits   = "run/systemd/system/"
	etcUnits   = "etc/systemd/system/"
	vendorUnit = "[Service]\nExecStart=/vendor\n"
	shopUser   = "[Service]\nUser=shop\n"
	wrongUser  = "[Service]\nUser=wrong\n"
)

func TestUnitIsFoundAsSystemdFindsIt(t *testing.T) {
	const own, timer = shopUser + "ExecStart=/own\n", "[Timer]\nOnCalendar=daily\n"
	for _, c := range []relatedCase{
		{"full override", libUnits + "a.service", map[string]string{libUnits + "a.service": vendorUnit, runUnits + "a.service": wrongUser, etcUnits + "a.service": own},
			[]string{"run: [/own] user: shop", "systemd uses DIR/etc/systemd/system/a.service"}},
		{"a template does not override an instance", libUnits + "a@b.service", map[string]string{libUnits + "a@b.service": own, etcUnits + "a@.service": vendorUnit},
			[]string{"run: [/own]"}},
		{"override of a template", libUnits + "a@b.service", map[string]string{libUnits + "a@.service": vendorUnit, etcUnits + "a@.service": own},
			[]string{"run: [/own]"}},
		{"mask", libUnits + "a.service", map[string]string{libUnits + "a.service": vendorUnit, etcUnits + "a.service": "-> /dev/null"},
			[]string{"run: [/vendor]", "a.service is masked by DIR/etc/", "!as root"}},
		{"masked timer", libUnits + "a.service", map[string]string{libUnits + "a.service": vendorUnit, libUnits + "a.timer": timer, etcUnits + "a.timer": ""},
			[]string{"a.timer is masked"}},
		{"a drop-in resets the timer", libUnits + "a.timer", map[string]string{libUnits + "a.timer": timer, etcUnits + "a.service": own,
			etcUnits + "timer.d/x.conf": "[Timer]\nOnBootSec=\nOnCalendar=hourly"}, []string{"run: [/own]", `"0 * * * *"`, `!"0 0 * * *"`}},
		{"by an alias", libUnits + "b.service", map[string]string{libUnits + "a.service": vendorUnit, libUnits + "b.service": "-> a.service",
			etcUnits + "a.service": shopUser + "ExecStart=/own %n"}, []string{"name: b", "run: [/own, a.service]"}},
		{"circle of aliases", libUnits + "a.service", map[string]string{libUnits + "a.service": vendorUnit, etcUnits + "a.service": "-> b.service",
			etcUnits + "b.service": "-> a.service"}, []string{"run: [/vendor]"}},
		{"by its link in .wants", etcUnits + "x.target.wants/a.service", map[string]string{libUnits + "a.service": vendorUnit,
			etcUnits + "x.target.wants/a.service": "-> ../../../../" + libUnits + "a.service", etcUnits + "a.service.d/x.conf": shopUser}, []string{"user: shop"}},
		{"by a drop-in", etcUnits + "a.service.d/x.conf", map[string]string{libUnits + "a.service": own,
			etcUnits + "a.service.d/x.conf": "[Service]\nExecStart=\nExecStart=/new"}, []string{"name: a", "run: [/new] user: shop"}},
		{"drop-in of an alias", libUnits + "a@x.service", map[string]string{libUnits + "a@.service": vendorUnit,
			etcUnits + "b@.service": "-> /usr/lib/systemd/system/a@.service", etcUnits + "b@x.service.d/x.conf": shopUser}, []string{"user: shop"}},
		{"drop-ins that systemd ignores", "a.service", map[string]string{"a.service": own, "a.service.d/.x.conf": wrongUser, "a.service.d/x.conf~": wrongUser,
			"a.service.d/y.conf": "-> /dev/null", "service.d/y.conf": wrongUser, "a.service.d/z.conf": "-> gone"}, []string{"user: shop", "!drop-in"}},
	} {
		c.run(t, Options{})
	}
}

func TestDropInHidesThoseOfTheSameNameWithLowerPrecedence(t *testing.T) {
	folders := []string{
		"etc/systemd/system.control/a-b-c@i.service", etcUnits + "a-b-c@i.service", etcUnits + "a-b-c@.service", etcUnits + "a-b-.service",
		etcUnits + "a-.service", etcUnits + "a-b-@i.service", etcUnits + "a-@.service", runUnits + "a-b-c@i.service",
		"run/systemd/generator/a-.service", libUnits + "a-b-c@i.service", etcUnits + "service", libUnits + "service",
	}
	for i, first := range folders {
		files := map[string]string{libUnits + "a-b-c@.service": vendorUnit, first + ".d/x.conf": shopUser}
		for _, folder := range folders[i+1:] {
			files[folder+".d/x.conf"] = wrongUser
		}
		relatedCase{first, libUnits + "a-b-c@i.service", files, []string{"user: shop"}}.run(t, Options{})
	}
}

func TestUserOfAUnit(t *testing.T) {
	importAs(t, otherUserUID)
	const otherUser = `user: "` + otherUserName + `"`
	for _, c := range []struct{ path, text, want string }{
		{"a.service", vendorUnit, "usually as root"},
		{"a.service", vendorUnit + "[Install]\nWantedBy=default.target", otherUser},
		{"a.service", vendorUnit + "Environment=A=%h", otherUser},
		{"a.service", vendorUnit + "User=shop\n[Install]\nWantedBy=default.target", "user: shop"},
		{"a.service", vendorUnit + "DynamicUser=y", "no_new_privs: true user: nobody"},
		{"root.service", vendorUnit + "DynamicUser=yes", "user: nobody"},
		{"a.service", shopUser + "ExecStart=+/a\nExecStop=+/b ; /c", "user: shop"},
		{etcUnits + "a.service", vendorUnit + "[Install]\nWantedBy=default.target", "!user"},
		{"usr/lib/systemd/user/a.service", vendorUnit + "User=root", otherUser},
	} {
		relatedCase{c.text, c.path, map[string]string{c.path: c.text}, []string{c.want}}.run(t, Options{})
	}
	for text, want := range map[string]string{
		"# /usr/lib/systemd/user/a.service\n" + vendorUnit: otherUserName, // from systemctl --user cat
		vendorUnit + "User=%i":                             "%i",
	} {
		if result, s := imported(t, "-", text, Options{}); s.Children[0].Program.User != want {
			t.Errorf("want the user %s:\n%s", want, result)
		}
	}
}

func TestUnitOfAUserIsOverriddenInItsHome(t *testing.T) {
	const shared, own = "home/.local/share/systemd/user/", "home/.config/systemd/user/"
	relatedCase{"override", shared + "a.service", map[string]string{
		shared + "a.service": vendorUnit, own + "a.service": "[Service]\nExecStart=%h/own", shared + "a.service.d/x.conf": "[Service]\nUMask=077",
	}, []string{"run: [DIR/home/own]", "dir: DIR/home", `umask: "077"`}}.run(t, Options{})
}

func TestSupervisordProgramsInheritSettings(t *testing.T) {
	const main, program = "supervisord.conf", "[program:a]\ncommand=a\n"
	for _, c := range []relatedCase{
		{"DEFAULT", main, map[string]string{main: program + "[DEFAULT]\nuser=shop\nstartsecs=%(numprocs)d0\n[supervisord]\nuser=root"},
			[]string{"user: shop", "min_uptime: 10s", "!not carried over"}},
		{"own before DEFAULT", main, map[string]string{main: "[DEFAULT]\nuser=wrong\nenvironment=A=a\n[supervisord]\nenvironment=B=b\n" + program + "user=shop\nenvironment="},
			[]string{"user: shop env: B: b min_uptime"}},
		{"a later file replaces a key", main, map[string]string{main: program + "environment=A=a\n[include]\nfiles=[!x]/*.conf",
			"d/a.conf": "[program:a]\nenvironment=B=b\n[DEFAULT]\nuser=shop", "d/.a.conf": "[program:hidden]\ncommand=a"}, []string{"user: shop env: B: b min_uptime", "!hidden"}},
		{"an included file", "d/a.conf", map[string]string{main: "[supervisord]\nuser=shop\npidfile=x\n[include]\nfiles=d/*.conf", "d/a.conf": program,
			"d/b.conf": "[program:other]\ncommand=b\n[program:a]\numask=077\n[group:g]\nprograms=a,other"},
			[]string{"id: g", `user: shop umask: "077"`, "DIR/supervisord.conf includes this file", "!other", "!not carried over"}},
		{"beside a broken file", "a.conf", map[string]string{main: "[supervisord]\nuser=shop\n[include]\nfiles=?.conf", "a.conf": program, "0.conf": "broken"},
			[]string{"user: shop", "0.conf, line 1 is neither"}},
		{"a file that is not included", "a.conf", map[string]string{main: "[supervisord]\nuser=shop", "a.conf": program}, []string{"!shop"}},
		{"relative directory", main, map[string]string{main: "[supervisord]\ndirectory=/srv\n" + program + "directory=a"}, []string{"dir: /srv/a"}},
		{"in the foreground", main, map[string]string{main: "[supervisord]\nnodaemon=true\ndirectory=/srv\n" + program}, []string{"!dir:"}},
	} {
		c.run(t, Options{})
	}
}

func TestProcfileGetsTheOptionsOfForeman(t *testing.T) {
	const lines = "web: web '$A'\nmail: mail\n"
	for _, c := range []relatedCase{
		{".foreman", "Procfile", map[string]string{"Procfile": lines, "a.env": "PORT=3000", "b.env": "",
			".foreman": "env: a.env,b.env\nformation: web=2\ntimeout: 7\ncolor: true"},
			[]string{"env_file: [DIR/a.env, DIR/b.env] env_format: plain grace: 7s", `PORT: "3000"`, "PORT=$((PORT + ", "replicas: 2", "id: mail pool: size: 0", "color=true (.foreman, line 4)"}},
		{".env", "Procfile", map[string]string{"Procfile": lines, ".env": "PORT=\"3000\" # web\nA=\"secret\\n\"\nsecret\nB=\"\\\\n\""},
			[]string{`PORT: "3100"`, ".env, line 2 has an escape", ".env, line 3 is not", "!line 4", "!secret", "foreman replaces $A"}},
	} {
		c.run(t, Options{})
	}
}

func TestPM2AddsTheVariablesOfADeployment(t *testing.T) {
	const file = `{"apps": [{"script": "a", "env": {"A": "app"}}], "deploy": {"live": {"env": {"A": "wrong", "B": "deploy"}}}}`
	relatedCase{"deploy", "pm2.json", map[string]string{"pm2.json": file}, []string{"A: app B: deploy"}}.run(t, Options{Env: "live"})
}
