package composedata

import (
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestNewLogFolders(t *testing.T) {
	for name, c := range map[string]struct{ files, ignored, project, runningScratch, want string }{
		"ignored":               {"", "logs/\ntmp/\n.cache/", "a: .:/app", "", "logs"},
		"ignored content":       {"", "/log/*", "a: .:/app; b: .:/srv", "", "log"},
		"ignored logs":          {"", "log/*.log", "a: .:/app", "", "log"},
		"kept by git":           {"+var/x.py +var/log/.keep", "", "a: .:/app", "", "var/log"},
		"used":                  {"log/a.log", "*.log", "a: .:/app", "", "log"},
		"no sign of logs":       {"", "*.log", "a: .:/app", "", ""},
		"only read":             {"", "logs/", "a: .:/app:ro", "", ""},
		"covered":               {"", "logs/", "a: .:/app /app/logs; b: tmpfs=/app/logs .:/app", "", ""},
		"a volume by itself":    {"", "logs/", "a: .:/app ./logs:/var/log/app", "", ""},
		"chosen as data":        {"", "logs/", "a: .:/app\nx-selfware-volumes: {./logs: data}", "", ""},
		"chosen as scratch":     {"", "logs/", "a: .:/app\nx-selfware-volumes: {./logs: scratch}", "", ""},
		"deployed":              {"", "logs/", "a: .:/app", "/app/logs", ""},
		"a further service":     {"", "logs/", "a: .:/app; b: .:/srv", "/app/logs", ""},
		"code at another path":  {"", "logs/", "a: .:/srv", "/app/logs", ""},
		"new in a later deploy": {"+sub/x.py", "/logs/\n/sub/logs/", "a: .:/app", "/app/logs", "sub/logs"},
	} {
		dir := writeProject(t, "+app.py "+c.files)
		must(t, os.WriteFile(dir+"/.gitignore", []byte(c.ignored), 0o600))
		running := map[string]*tree.Program{"a": {Container: &tree.Container{Scratch: strings.Fields(c.runningScratch)}}}
		plan, err := NewRepeatable(loadProject(t, dir, c.project), dir, running)
		must(t, err)
		if got := strings.ReplaceAll(strings.Join(plan.NewLogFolders, " "), dir+"/", ""); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
		if mounts := describeMounts(plan); name == "a volume by itself" && strings.Contains(mounts, "./logs,scratch") {
			t.Errorf("%s: got %s", name, mounts)
		}
	}
}
