package importer

import (
	"errors"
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

func TestProgramsAndContainersWithDataArePinned(t *testing.T) {
	const pinned, unsure, free = "pinned", "unsure", "free"
	unit, program := smallest["systemd"], smallest["supervisord"]
	for _, c := range []struct{ format, text, want string }{
		{"systemd", unit, pinned},
		{"systemd", unit + "WorkingDirectory=/srv/notes\n[Install]\nWantedBy=default.target", pinned},
		{"systemd", unit + "[Timer]\nOnCalendar=daily", pinned},
		{"supervisord", program + "numprocs=2\nprocess_name=a%(process_num)d", pinned},
		{"supervisord", program + "autostart=false", pinned},
		{"pm2", `[{"script": "app", "instances": 2}]`, pinned},
		{"pm2", `[{"script": "app", "autorestart": false, "cron_restart": "0 3 * * *"}]`, pinned},
		{"procfile", "web: app", pinned},
		{"system-crontab", "@daily root app", pinned},
		{"compose", "services: {a: {command: app, deploy: {replicas: 2, update_config: {order: start-first}}}}", pinned},
		{"compose", "services: {a: {command: app, deploy: {mode: global}}}", free},
		{"compose", "services: {a: {image: a, command: app /var/lib/notes}}", free},
		{"compose", "services: {a: {image: a, volumes: ['/mnt/uploads:/n']}}\nx-selfware-volumes: {/mnt/uploads: host}", pinned},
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

func TestOneCommentSaysHowToFreePrograms(t *testing.T) {
	text, _ := imported(t, "Procfile", "web: app\nworker: app\n", Options{Node: "n2"})
	if strings.Count(text, "nodes: [n2]") != 2 || strings.Count(text, "remove its move_after and nodes") != 1 {
		t.Errorf("got\n%s", text)
	}
}

func TestVolumePinsNoService(t *testing.T) {
	const text = "services: {a: {image: a, environment: {DB: /var/lib/a}, volumes: ['data:/var/lib/a']}}\nvolumes: {data: {}}"
	if text, s := imported(t, "-", text, Options{Format: "compose", Node: "n2"}); firstWorker(s).Stays {
		t.Errorf("got\n%s", text)
	}
}

func TestWithoutANodeTheHostNameIsUsedWithAWarning(t *testing.T) {
	result, err := Import("a.service", []byte(smallest["systemd"]), Options{})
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
