package spec

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

const instanceVariable = "$(" + tree.EnvInstance + ")"

// keysWithVariables has the keys of a worker for each field in variableRules that fills in the variable, which is at each @.
var keysWithVariables = map[string]string{
	"Program.Argv":         `run: "a @"`,
	"Container.Entrypoint": `image: a, entrypoint: [a, "@"]`,
	"Program.Env":          `run: a, env: {A: "@"}`,
	"Program.BeforeStart":  `run: a, before_start: "a @"`,
	"Program.AfterStart":   `run: a, after_start: ["a @", "b @"]`,
	"Program.BeforeStop":   `run: a, before_stop: [a, "@"]`,
	"Program.AfterStop":    `run: a, after_stop: "a @"`,
	"Program.Reload":       `run: a, reload: "a @"`,
	"Hook.Argv":            `run: a, before_start: {run: "a @", timeout: 1m}`,
	"Probe.TCP":            `run: a, probe: {tcp: "@:1"}`,
	"Probe.HTTP":           `run: a, probe: {http: "http://a/@"}`,
	"Probe.GRPC":           `run: a, probe: {grpc: "a:1/@"}`,
	"Probe.Exec":           `run: a, probe: {exec: "a @"}`,
	"Readiness.TCP":        `run: a, readiness: {tcp: "@:1"}`,
	"Readiness.HTTP":       `run: a, readiness: {http: "http://a/@"}`,
	"Readiness.GRPC":       `run: a, readiness: {grpc: "a:1/@"}`,
	"Readiness.Exec":       `run: a, readiness: {exec: "a @"}`,
	"Liveness.TCP":         `run: a, liveness: {tcp: "@:1"}`,
	"Liveness.HTTP":        `run: a, liveness: {http: "http://a/@"}`,
	"Liveness.GRPC":        `run: a, liveness: {grpc: "a:1/@"}`,
	"Liveness.Exec":        `run: a, liveness: {exec: "a @"}`,
	"Program.Dir":          `run: a, dir: "/srv/@"`,
	"Program.PIDFile":      `run: a, pid_file: "/run/@.pid"`,
	"Program.EnvFile":      `run: a, env_file: ["/etc/@.env", "-@.env"]`,
	"Program.WatchFiles":   `run: a, watch_files: ["/etc/@/*.conf"]`,
	"Program.Writes":       `run: a, writes: ["/srv/@"]`,
	"Log.To":               `run: a, log: {to: "file:/var/log/@.log"}`,
	"Log.File":             `run: a, log: {file: "/var/log/@.log"}`,
	"Volume.Subfolder":     `image: a, volumes: {homes: {path: /home, shared: true, subfolder: "@"}}`,
	"Mount.Host":           `image: a, mounts: {/media: {host: "/srv/@"}}`,
}

const (
	namedWorker    = "name: t\nchildren: [{id: c, pool: {named: true, template: {%s}}}]"
	numberedWorker = "name: t\nchildren: [{id: c, replicas: 2, %s}]"
	singleWorker   = "name: t\nchildren: [{id: c, %s}]"
)

func parseWithVariable(worker, keys, variable string) (tree.Spec, error) {
	return Parse("t.yaml", fmt.Appendf(nil, worker, strings.ReplaceAll(keys, "@", variable)))
}

// describeAsStarted returns a tree as JSON, with each program as the instance acme gets it.
func describeAsStarted(s tree.Spec) string {
	s.EachProgram(func(_ string, p *tree.Program) {
		*p = *expand.FillPaths(p, "acme")
		if p.ExpandEnv {
			values := expand.PortsOf(p)
			values[tree.EnvInstance] = "acme"
			*p = *expand.Program(p, values).Program
		}
	})
	text, _ := json.Marshal(s)
	return string(text)
}

func TestKeysThatAllowVariablesFillThemIn(t *testing.T) {
	for field, rule := range variableRules {
		keys := keysWithVariables[field]
		switch {
		case rule == ownRule:
			continue
		case keys == "":
			t.Errorf("%s allows $(NAME): add an example to keysWithVariables, to show that it is filled in", field)
			continue
		}
		for _, worker := range []string{namedWorker, numberedWorker} {
			s, err := parseWithVariable(worker, keys, instanceVariable)
			if err != nil {
				t.Fatalf("%s: %v", field, err)
			}
			if needsField := rule == onlyInstance || worker == numberedWorker; s.Children[0].Program.FillsInstance != needsField {
				t.Errorf("%s: FillsInstance is not %v in %s", field, needsField, worker)
			}
			if again, err := Parse("t.yaml", Format(s)); err != nil || !reflect.DeepEqual(again, s) {
				t.Errorf("%s: the file does not read back (%v):\n%s", field, err, Format(s))
			}
			if got := describeAsStarted(s); strings.Contains(got, "$(") || !strings.Contains(got, "acme") {
				t.Errorf("%s is not filled in: %s", field, got)
			}
		}
		if _, err := parseWithVariable(singleWorker, keys, instanceVariable); err == nil {
			t.Errorf("%s takes %s in a child without instances", field, instanceVariable)
		}
		if _, err := parseWithVariable(namedWorker, keys, "$(OTHER)"); err == nil {
			t.Errorf("%s takes an unknown variable", field)
		}
	}
}

func TestStoredPathStaysLiteral(t *testing.T) {
	for field, keys := range keysWithVariables {
		if variableRules[field] != onlyInstance {
			continue
		}
		next, _ := parseWithVariable(namedWorker, keys, instanceVariable)
		stored, _ := parseWithVariable(namedWorker, keys, instanceVariable)
		stored.Children[0].Program.FillsInstance = false // as version 0.9 has stored it
		if again, err := Parse("t.yaml", Format(stored)); err != nil || !reflect.DeepEqual(again, stored) {
			t.Errorf("%s: the stored file changes the tree (%v):\n%s", field, err, Format(stored))
		}
		if len(Diff(&stored, &next)) == 0 {
			t.Errorf("%s: the plan shows no change", field)
		}
		if got := describeAsStarted(stored); strings.Contains(got, "acme") {
			t.Errorf("%s is filled in: %s", field, got)
		}
	}
}

func TestStoredTreeOpensWithARefusedVariable(t *testing.T) {
	file := []byte(`{name: t, children: [{id: a, run: a, needs: {zone: "$(ZONE)"}}]}`)
	if _, err := Parse("", file); err == nil {
		t.Error("a new file may have the variable")
	}
	if s, err := ParseStored("", file); err != nil || !strings.Contains(string(Format(s)), "$(ZONE)") {
		t.Errorf("got %v and\n%s", err, Format(s))
	}
}

func TestOtherKeysRefuseVariables(t *testing.T) {
	for _, keys := range []string{
		`run: a, user: "@"`, `run: a, group: "@"`, `run: a, needs: {customer: "@"}`, `run: a, needs: {"@": a}`, `run: a, files: "./@"`,
		`run: a, env: {A: {encrypt: "hunter2-@"}}`, `run: a, env: {A: {secret: "t/@"}}`, `run: a, log: {to: syslog, socket: "/run/@"}`,
		`image: "a/@"`, `image: a, volumes: {data: "/srv/@"}`, `image: a, mounts: {"/srv/@": {host: /srv}}`, `image: a, mounts: {/srv: "./@"}`,
		`image: a, scratch: ["/tmp/@"]`, `run: a, volumes: data, backup: {schedule: manual, to: "/mnt/@"}`,
		`image: a, volumes: {v: {path: /v, shared: true, subfolder: "@"}}, first_content: {/v: ./seed}`,
	} {
		if _, err := parseWithVariable(namedWorker, keys, instanceVariable); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v", keys, err)
		}
		if _, err := parseWithVariable(namedWorker, keys, "acme"); err != nil && !strings.Contains(keys, "backup") {
			t.Errorf("%s is refused without the variable too: %v", keys, err)
		}
	}
}

// TestNoKeyTakesAVariableLiterally puts the variable into each key and value of the valid files in the scripts, one at a time.
func TestNoKeyTakesAVariableLiterally(t *testing.T) {
	tried := make(map[string]bool) // by key and value, because the files repeat both
	datadriven.Walk(t, "testdata/scripts", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			root, fault := readYAML(d.Input)
			if d.Cmd != "parse" || fault != nil || strings.Contains(d.Input, "expand") || strings.Contains(d.Input, "$$(") {
				return d.Expected
			}
			if _, _, err := parseTree("t.yaml", root, new(reader)); err != nil {
				return d.Expected
			}
			root.eachScalar("", func(key string, n *node) {
				was := *n
				if tried[key+": "+was.text] || key == "healthcheck" {
					return
				}
				tried[key+": "+was.text], n.typ, n.text = true, textValue, was.text+instanceVariable
				if s, _, err := parseTree("t.yaml", root, new(reader)); err == nil && strings.Contains(describeAsStarted(s), instanceVariable) {
					t.Errorf("%s: %s takes %q literally", d.Pos, key, n.text)
				}
				*n = was
			})
			return d.Expected
		})
	})
	if len(tried) < 500 {
		t.Errorf("only %d texts were tried", len(tried))
	}
}

// eachScalar visits the scalars at and below n, which is the value of key. That includes the keys of maps.
func (n *node) eachScalar(key string, visit func(key string, n *node)) {
	if n.typ == textValue || n.typ == bareValue {
		visit(key, n)
	}
	for _, item := range n.items {
		item.eachScalar(key, visit)
	}
	for _, p := range n.pairs {
		visit(key, p.key)
		p.value.eachScalar(p.key.text, visit)
	}
}
