package importer

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// imported returns the tree file for a text, which must be valid.
func imported(t interface{ Fatalf(string, ...any) }, path, text string, o Options) (string, tree.Spec) {
	result, err := Import(path, []byte(text), o)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	s, warning, err := spec.Examine(path, []byte(result.Text))
	if err != nil || warning != "" {
		t.Fatalf("%v %s\n%s", err, warning, result.Text)
	}
	return result.Text, s
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestFiles runs scripts: "write FILE" makes a file, and "import FILE" also prints its tree.
func TestFiles(t *testing.T) {
	importAs(t, 0)
	datadriven.Walk(t, "testdata/files", func(t *testing.T, script string) {
		dir := t.TempDir()
		datadriven.RunTest(t, script, func(t *testing.T, d *datadriven.TestData) string {
			path := filepath.Join(dir, d.CmdArgs[0].Key)
			if d.Input != "" {
				must(t, os.MkdirAll(filepath.Dir(path), 0o700))
				must(t, os.WriteFile(path, []byte(d.Input), 0o600))
			}
			if d.Cmd == "write" {
				return ""
			}
			o := Options{Node: "n1"}
			d.MaybeScanArgs(t, "env", &o.Env)
			data, err := os.ReadFile(Locate(path))
			must(t, err)
			text, _ := imported(t, path, string(data), o)
			return strings.ReplaceAll(text, dir, "DIR")
		})
	})
}

var smallest = map[string]string{
	"systemd":     "[Service]\nExecStart=/bin/app\n",
	"supervisord": "[program:a]\ncommand=app\n",
	"compose":     "services:\n  a:\n    command: app\n",
	"pm2":         `[{"script": "app"}]` + "\n",
	"crontab":     "# nightly\n0 3 * * * app\n",
	"procfile":    "web: app\n\n# more\nservices: app\n",
}

func TestFormatIsRecognisedHoweverTheFileWasSaved(t *testing.T) {
	for format, text := range smallest {
		want, _ := imported(t, "-", text, Options{Format: format})
		for _, saved := range []string{text, "\uFEFF" + text, "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00",
			strings.ReplaceAll(text, "\n", " \r\n"), strings.TrimSpace(text), text + "# caf\xe9\n"} {
			if got, _ := imported(t, "-", saved, Options{}); got != want {
				t.Errorf("%q gives\n%swant\n%s", saved, got, want)
			}
		}
	}
}

func TestUserOfACronJob(t *testing.T) {
	for _, c := range []struct{ path, line, user, script string }{
		{"/etc/cron.d/a", "shop app", "shop", "app"},
		{"/var/spool/cron/crontabs/shop", "root app", "shop", "root app"},
		{"/etc/crontabs/shop", "7z a", "shop", "7z a"},
		{"jobs.txt", "nobody app", "nobody", "app"},
		{"jobs.txt", "sync -f", currentUser(), "sync -f"}, // an account, and a program
	} {
		_, s := imported(t, c.path, "@daily "+c.line, Options{})
		if p := s.Children[0].Program; p.User != c.user || p.Argv[2] != c.script {
			t.Errorf("%v: %s runs %q", c, p.User, p.Argv)
		}
	}
}

// repeatNumbered repeats a format n times, with the numbers from 0 on.
func repeatNumbered(format string, n int) string {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, format, i)
	}
	return text.String()
}

func TestCommentNamesAFileThatCronIgnores(t *testing.T) {
	for path, want := range map[string]bool{"/etc/cron.d/shop": false, "/etc/cron.d/shop.dpkg-old": true} {
		if text, _ := imported(t, path, "@daily shop app", Options{}); strings.Contains(text, "cron ignores") != want {
			t.Errorf("%s gives\n%s", path, text)
		}
	}
}

func TestRefusals(t *testing.T) {
	aliases := "a0: &a0 [x, x]\n"
	for i := range 40 {
		aliases += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
	}
	for _, c := range []struct{ path, text, want string }{
		{"a", " \n", "it is empty"},
		{"a", "Dear reader", "give --format"},
		{"a.yaml", "colour: red", "give --format"},
		{"a.yaml", "name: a\nchildren: []", "a tree file already"},
		{"Procfile", "w\x00e\x00", "UTF-16"},
		{"Procfile", "web: caf\xe9", "line 1 is not valid UTF-8"},
		{"Procfile", "web: a\nworker", "line 2 is not NAME: COMMAND"},
		{"Procfile", strings.Repeat("a: b\n", maxPrograms+1), "more than 1000 programs"},
		{"Procfile", strings.Repeat("#", MaxFile+1), "larger than"},
		{"a.service", "ExecStart=a", "line 1 comes before the first [section]"},
		{"a.service", "[Service]\nExecStart=a 'b", "(line 2): a quote is never closed"},
		{"a.service", "[Service]\n" + strings.Repeat("A=b\n", maxSettings+1), "at most 1000 settings"},
		{"a.service", smallest["systemd"] + "ExecStop=" + strings.Repeat("a ; ", 500), "too many of its values are refused"},
		{"a.socket", "[Socket]\nListenStream=80", "no ExecStart="},
		{"a.timer", "[Timer]\nOnCalendar=daily", `starts "a.service"`},
		{"a.conf", "[program:a]\ncommand=a %(process_num)d\nnumprocs=999999999", "more than 1000 programs"},
		{"a.conf", "[include]\nfiles=testdata", "not a regular file"},
		{"compose.yml", "services: [", "compose.yml:1:"},
		{"compose.yml", "services: {a: {command: a, depends_on: [a]}}", "depends on itself"},
		{"compose.yml", aliases, "with its aliases written out"},
		{"ecosystem.config.js", "module.exports = {}", "node -p"},
		{"crontab", "* * * app", "line 1 is neither"},
		{"crontab", "*/10 * * * * * * app", "line 1 has more than five time fields"},
		{"crontab", "0 0 12 * * ? app", "more than five time fields"},
		{"crontab", "0 0 9 * * 1-5 app", "more than five time fields"},
		{"crontab", "0 9 * * * 2030 app", "more than five time fields"},
		{"/etc/crontab", "0 0 9 * * MON-FRI root app", "more than five time fields"},
		{"a.service", "[Service]\nUser=%i\nExecStart=a", "the unit has no instance"},
		{"a.service", "[Service]\n.include /etc/b.service\nExecStart=a", "line 2: systemd no longer supports .include"},
		{"a.service", "[Service]\nExecStart=a \\xe9", "not valid UTF-8"},
		{"a.service.d/b.conf", smallest["systemd"], `it is a drop-in of "a.service"`},
		{"a.conf", "[DEFAULT]\n" + repeatNumbered("k%d=\n", 300) + repeatNumbered("[program:p%d]\n", 300), "larger than a tree file may be"},
		{"a.conf", smallest["supervisord"] + "user=", "it is empty"},
		{"crontab", "CRON_TZ=Nowhere\n@daily app", "CRON_TZ=Nowhere (line 1)"},
	} {
		if _, err := Import(c.path, []byte(c.text), Options{}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with %.60q: %v, want %q", c.path, c.text, err, c.want)
		}
	}
}

func TestCalendar(t *testing.T) {
	for event, want := range map[string]string{
		"weekly": "0 0 * * 1", "*:0/15": "0-59/15 * * * *", "*-*-* 6,18:00": "0 6,18 * * *", "Fri..Sun 08..17:05:00": "5 8-17 * * 5,6,0",
		"Monday,Wed": "0 0 * * 1,3", "*-1/3-01": "0 0 1 1-12/3 *", "12-24 18:00 Europe/Berlin": "0 18 24 12 *",
		"2030-01-01": "", "*-02~01": "", "Fri *-*-13": "", "Sun..Mon": "", "soon": "",
	} {
		if cal, ok := parseCalendar(event); ok != (want != "") || ok && cal.cron != want {
			t.Errorf("%s is %q, %v; want %q", event, cal.cron, ok, want)
		}
	}
}

func TestNoLimitOfOpenFilesBecomesOneThatCanBeSet(t *testing.T) {
	_, s := imported(t, "a.service", smallest["systemd"]+"LimitNOFILE=infinity", Options{})
	if l := s.Children[0].Program.Limits["nofile"]; l.Soft < 1024 || l.Hard > maxOpenFiles {
		t.Errorf("nofile is %v", l)
	}
}

func TestDaemonThatDropsItsPrivilegesStartsAsRoot(t *testing.T) {
	const unit = "[Service]\nUser=clock\nExecStart=!/bin/clockd\nCapabilityBoundingSet=CAP_SETUID\n"
	for more, want := range map[string]string{"": "root", "ExecStop=+/bin/x": "root", "ExecStop=/bin/x": "clock"} {
		text, s := imported(t, "a.service", unit+more, Options{})
		if p := s.Children[0].Program; p.User != want || (p.Capabilities != nil) != (want == "root") {
			t.Errorf("want the user %s:\n%s", want, text)
		}
	}
}

func TestSuggestsSignalToFirst(t *testing.T) {
	for _, c := range []struct {
		file, source string
		want         bool
	}{
		{"a.conf", smallest["supervisord"], true},
		{"a.conf", smallest["supervisord"] + "stopasgroup=true", false},
		{"a.service", smallest["systemd"], false},
		{"a.service", smallest["systemd"] + "KillMode=mixed", true},
		{"a.service", smallest["systemd"] + "KillMode=process", true},
		{"ecosystem.json", smallest["pm2"], false},
		{"ecosystem.json", `[{"script": "app", "treekill": false}]`, true},
		{"compose.yaml", smallest["compose"], true},
		{"Procfile", "web: app", true},
	} {
		text, _ := imported(t, filepath.Join(t.TempDir(), c.file), c.source, Options{})
		if matchesRegexp("#.*stop_signal_to: first", text) != c.want || matchesRegexp("(?m)^ *stop_signal_to", text) {
			t.Errorf("%q: want no key, and a comment: %v; got\n%s", c.source, c.want, text)
		}
	}
}
