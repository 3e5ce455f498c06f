package importer

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func firstWorker(s tree.Spec) tree.ChildSpec {
	c := s.Children[0]
	for c.Supervisor != nil {
		c = c.Children[0]
	}
	return c
}

func TestProgramWithDataIsPinned(t *testing.T) {
	const pinned, unsure, free = "pinned", "unsure", "free"
	unit, program := smallest["systemd"], smallest["supervisord"]
	dir := writeProject(t, map[string]string{"data.env": "# /srv\nDB=/var/lib/notes/db\n", "opt.env": "DB=/opt/a\n", "plain.env": "# /var/lib/notes\nPATH=/var/lib/snapd/bin\n"})
	must(t, os.Symlink("/var/lib", filepath.Join(dir, "link")))
	for _, c := range []struct{ format, text, want string }{
		{"systemd", unit + "StateDirectory=notes", pinned},
		{"systemd", unit + "StateDirectory=notes\n[Install]\nWantedBy=default.target", pinned},
		{"systemd", unit + "StateDirectory=notes\n[Timer]\nOnCalendar=daily", pinned},
		{"systemd", unit + "WorkingDirectory=-/var/lib/notes/", pinned},
		{"systemd", unit + "WorkingDirectory=" + dir + "/link", pinned},
		{"systemd", unit + "ReadWritePaths=/run/notes -/var/mail", pinned},
		{"systemd", unit + "Environment=DB=sqlite:////var/lib/notes/db", pinned},
		{"systemd", unit + "EnvironmentFile=-" + dir + "/data.env", pinned},
		{"systemd", unit + "ExecStartPre=/bin/mkdir -p %S/notes", pinned},
		{"systemd", "[Service]\nExecStart=/bin/app -d/var/spool/notes", pinned},
		{"systemd", unit + "WorkingDirectory=/var/lib/a\nWorkingDirectory=/opt/a", unsure},
		{"systemd", unit + "ReadWritePaths=/storage", pinned},
		{"systemd", "[Service]\nExecStart=/bin/app --data=/srv/notes", unsure},
		{"systemd", "[Service]\nExecStart=/var/lib/notes/bin/app ./var/lib/a https://a.example/var/lib http://[::1]/a / a/b", free},
		{"systemd", "[Service]\nExecStart=/opt/a/app /etc/a /usr/local/etc/a /usr/bin/a /usr/lib/a /var/log/a /run/a /tmp/a /dev/null", free},
		{"systemd", "[Service]\nExecStart=/bin/app /var/library", unsure},
		{"systemd", "[Service]\nExecStart=/bin/app -d/usr/local/var/db", pinned},
		{"systemd", unit + "Environment=DB=sqlite:////root/a.db", pinned},
		{"systemd", unit + "EnvironmentFile=" + dir + "/opt.env", unsure},
		{"supervisord", "[program:a]\ncommand=/usr/bin/w.sh /opt/app/data", pinned},
		{"supervisord", program + "directory=/home/app/Uploads/2", pinned},
		{"supervisord", program + "directory=/opt/datadog/metadata", unsure},
		{"supervisord", program + "environment=DATA_DIR=/etcd", unsure},
		{"systemd", unit + "StateDirectory=notes\nStateDirectory=\nEnvironmentFile=" + dir + "/plain.env", free},
		{"systemd", unit + "RuntimeDirectory=a\nCacheDirectory=a\nLogsDirectory=a\nEnvironment=PATH=/var/lib/snapd/bin", free},
		{"supervisord", program + "directory=/var/lib/notes\nnumprocs=2\nprocess_name=a%(process_num)d", pinned},
		{"supervisord", program + "environment=DB=\"/var/lib/notes\"\nautostart=false", pinned},
		{"supervisord", program + "directory=/srv/notes", unsure},
		{"pm2", `[{"script": "app", "args": "--db /var/lib/notes", "instances": 2}]`, pinned},
		{"pm2", `[{"script": "app", "cwd": "/var/lib/notes", "autorestart": false, "cron_restart": "0 3 * * *"}]`, pinned},
		{"procfile", "web: app >>/var/mail/notes", pinned},
		{"procfile", "web: app", unsure},
		{"system-crontab", "@daily root find /var/spool/notes -delete", pinned},
		{"compose", "services: {a: {image: a, volumes: ['/var/lib/notes:/n:ro'], deploy: {update_config: {order: start-first, parallelism: 2}}}}", pinned},
		{"compose", "services: {a: {image: a, volumes: ['/var/lib/notes:/n']}}\nx-selfware-volumes: {/var/lib/notes: host}", pinned},
		{"compose", "services: {a: {image: a, volumes: ['/mnt/notes:/n']}}\nx-selfware-volumes: {/mnt/notes: host}", unsure},
	} {
		result, err := Import("-", []byte(c.text+"\n"), Options{Format: c.format, Node: "n2"})
		must(t, err)
		parsed, err := spec.Parse("", []byte(result.Text))
		must(t, err)
		got, worker := free, firstWorker(parsed)
		if worker.IsPinned() && slices.Equal(worker.Placement.Nodes, []string{"n2"}) {
			got = pinned
		} else if strings.Contains(result.Warnings, "add `move_after: never` and `nodes: [n2]`") && strings.Contains(result.Text, "cannot tell") {
			got = unsure
		}
		if got != c.want {
			t.Errorf("%q is %s, want %s:\n%s%s", c.text, got, c.want, result.Warnings, result.Text)
		}
	}
}

func TestVolumePinsNoService(t *testing.T) {
	const text = "services: {a: {image: a, environment: {DB: /var/lib/a}, volumes: ['data:/var/lib/a']}}\nvolumes: {data: {}}"
	if text, s := imported(t, "-", text, Options{Format: "compose", Node: "n2"}); firstWorker(s).Stays {
		t.Errorf("got\n%s", text)
	}
}

func TestWithoutANodeTheHostNameIsUsedWithAWarning(t *testing.T) {
	result, err := Import("a.service", []byte(smallest["systemd"]+"StateDirectory=a"), Options{})
	must(t, err)
	if !strings.Contains(result.Text, "nodes: "+yamlList([]string{defaultNodeName()})) || !strings.Contains(result.Warnings, "--node NAME") {
		t.Errorf("got\n%s%s", result.Warnings, result.Text)
	}
}

func TestApplyPinsANewServiceAndLeavesARunningOneAsItIs(t *testing.T) {
	dir := writeProject(t, map[string]string{})
	convert := func(keys string, running tree.Spec, local string) (*composedeploy.Project, error) {
		text := "name: shop\nservices: {a: {image: a, ports: ['8080:80'], volumes: ['/var/lib/notes:/n:ro'], x-selfware: {" + keys + "}}}"
		return ConvertProject(filepath.Join(dir, "compose.yaml"), []byte(text), composedeploy.Options{
			FetchRunning: func(string) (tree.Spec, error) { return running, nil },
			FindLocalNode: func() (string, error) {
				if local == "" {
					return "", errors.New("this machine is no node")
				}
				return local, nil
			},
		})
	}
	pinned, err := convert("", tree.Spec{}, "n1")
	must(t, err)
	unpinned, err := convert("move_after: null", tree.Spec{}, "")
	must(t, err)
	for _, c := range []struct {
		keys    string
		running tree.Spec
		local   string
		want    string // the nodes of a child that stays, "moves", or a part of the error
	}{
		{"", tree.Spec{}, "n2", "stays on n2"},
		{"schedule: '@daily', ports: null", tree.Spec{}, "n2", "stays on n2"},
		{"", tree.Spec{}, "", "{nodes: [NAME]}"},
		{"mounts: {/n: {host: /srv/notes}}", tree.Spec{}, "", "moves"},
		{"nodes: [n3]", tree.Spec{}, "", "stays on n3"},
		{"update: {order: start_first}", tree.Spec{}, "n2", "rules out order: start_first"},
		{"update: {order: start_first}, move_after: null", tree.Spec{}, "", "moves"},
		{"", pinned.Tree, "n2", "stays on n1"},
		{"", pinned.Tree, "", "stays on n1"},
		{"", unpinned.Tree, "n2", "moves; warned"},
		{"move_after: never", unpinned.Tree, "n2", "stays on ."},
	} {
		p, err := convert(c.keys, c.running, c.local)
		got := "moves"
		switch {
		case err != nil:
			got = err.Error()
		case p.Tree.Children[0].Stays:
			got = "stays on " + strings.Join(p.Tree.Children[0].Placement.Nodes, " ") + "."
		case strings.Contains(strings.Join(p.Warnings, ""), "{move_after: never}"):
			got = "moves; warned"
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%q from %q: got %q, want %q", c.keys, c.local, got, c.want)
		}
	}
}
