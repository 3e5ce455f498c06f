package importer

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
)

// composeKey is an entry of testdata/compose_keys.txt.
type composeKey struct{ scope, parent, frame, outcome, name, value string }

func (k composeKey) pathOf(name string) string { return strings.TrimPrefix(k.parent+"."+name, ".") }

func readComposeKeys(t *testing.T) (keys []composeKey) {
	data, err := os.ReadFile("testdata/compose_keys.txt")
	must(t, err)
	var k composeKey
	for line := range strings.SplitSeq(string(data), "\n") {
		switch first, rest, _ := strings.Cut(line, " "); first {
		case "", "#":
		case "service", "project":
			k.scope, k.parent = first, rest
		case "in":
			k.frame = rest
		default:
			for word := range strings.FieldsSeq(rest) {
				name, value, _ := strings.Cut(word, "=")
				k.outcome, k.name, k.value = first, name, cmp.Or(value, "7")
				keys = append(keys, k)
			}
		}
	}
	return keys
}

func writeKeyProject(t *testing.T) (file string) {
	return filepath.Join(writeProject(t, map[string]string{
		".env": "PW=hunter2", "app.env": "A='a'", "conf/.env": "A=b", "slot.env": "A={{.Task.Slot}}", "conf/site.conf": "x",
		"base.yaml":  "services: {b: {image: b, working_dir: /base}}",
		"more.yaml":  "services: {c: {image: 'c${A:-}'}}",
		"own.yaml":   "services: {c: {image: c}}\nx-selfware: {max_restarts: 9}",
		"typos.yaml": "services: {c: {image: c}, d: {extends: {service: c, flie: x}}}\nvolume: {}",
	}), "compose.yaml")
}

// formatKeyProject returns a project with further keys, in the service a or at the top.
func formatKeyProject(scope, keys string) []byte {
	inService, atTop := keys, ""
	if scope == "project" {
		inService, atTop = "", keys
	}
	return fmt.Appendf(nil, `services: {a: {<<: {image: a}, %s}, b: {image: b, command: ping other}}
name: shop
configs: {site: {file: conf/site.conf}}
secrets: {key: {environment: PW}}
---
{%s}`, inService, atTop)
}

// convertKeys returns what apply would deploy, which is empty after an error, and its messages.
func convertKeys(file, scope, keys string) (deployed, messages string) {
	p, err := ConvertProject(file, formatKeyProject(scope, keys), composedeploy.Options{})
	if err != nil {
		return "", err.Error()
	}
	text := cachedRegexp(`(?m)^\s*#.*\n`).ReplaceAllString(p.Text, "")
	return fmt.Sprint(text, p.Secrets, p.PulledImages), strings.Join(p.Warnings, "\n")
}

func TestNoComposeKeyIsDroppedSilently(t *testing.T) {
	file := writeKeyProject(t)
	for _, k := range readComposeKeys(t) {
		keys := strings.Replace(k.frame, "@", k.name+": "+k.value, 1)
		deployed, messages := convertKeys(file, k.scope, keys)
		isAsListed := false
		switch k.outcome {
		case "converted":
			without, _ := convertKeys(file, k.scope, strings.Replace(k.frame, "@", "", 1))
			isAsListed = deployed != "" && deployed != without
		case "refused", "warned":
			outermost, _, _ := strings.Cut(k.pathOf(k.name), ".")
			isAsListed = matchesRegexp(`(^|:\s+|\[|\n\s*)`+outermost+`\b`, messages) && (deployed == "") == (k.outcome == "refused")
		case "quiet":
			isAsListed = messages == ""
		}
		if !isAsListed || strings.Contains(messages, unknownKey+";") {
			t.Errorf("P43: %s must be %s, got %q", keys, k.outcome, messages)
		}
	}
}

// A key that is only added to the schema would be dropped silently.
func TestEveryKeyOfTheSchemaIsListed(t *testing.T) {
	keys := readComposeKeys(t)
	for scope, schema := range map[string]keySchema{"project": projectSchema, "service": serviceSchema} {
		for parent, names := range schema.keysByPath {
			for name := range strings.FieldsSeq(names) {
				path := composeKey{parent: parent}.pathOf(name)
				isListed := slices.ContainsFunc(keys, func(k composeKey) bool {
					return (k.scope == scope || strings.HasPrefix(k.parent, "triggers")) && strings.HasPrefix(k.pathOf(k.name)+".", path+".")
				})
				if rule, _ := findKeyRule(schema.rules, path, &compose.Value{Text: "7"}); rule.why == unknownKey {
					t.Errorf("add the %s key %s to the table in compose_keys.go", scope, path)
				}
				if !isListed && parent != "pre_start" { // one rule names all other keys of a step
					t.Errorf("add the %s key %s to testdata/compose_keys.txt", scope, path)
				}
			}
		}
	}
}

func TestUnknownKeysAreRefusedAtAnyDepth(t *testing.T) {
	file := writeKeyProject(t)
	for _, k := range slices.CompactFunc(readComposeKeys(t), func(a, b composeKey) bool { return a.frame == b.frame }) {
		keys, path := strings.Replace(k.frame, "@", "nonsense: $PW", 1), k.pathOf("nonsense")
		result, err := Import(file, formatKeyProject(k.scope, keys), Options{})
		if err != nil || !strings.Contains(result.Warnings, path+" (line") {
			t.Errorf("import must name %s, got %q and %v", path, result.Warnings, err)
		}
		without, _ := convertKeys(file, k.scope, strings.Replace(k.frame, "@", "", 1))
		if without == "" || k.parent == "provider" || k.parent == "credential_spec" { // the key above it is an error
			continue
		}
		deployed, messages := convertKeys(file, k.scope, keys)
		if deployed != "" || strings.Count(messages, path+" (line") != 1 || strings.Contains(messages, "hunter2") {
			t.Errorf("%s must be refused, and be named once without its value, got %q", keys, messages)
		}
		if strings.HasPrefix(path, "triggers") { // ignore would have to stand in the job
			continue
		}
		deployed, messages = convertKeys(file, k.scope, keys+", x-selfware: {ignore: ["+path+"]}")
		if deployed != without || strings.Contains(messages, path) {
			t.Errorf("ignore must silence %s, got %q", path, messages)
		}
	}
}

func TestNotesOfKeysGiveTheReason(t *testing.T) {
	file := writeKeyProject(t)
	for _, c := range []struct{ scope, keys, path, want string }{
		{"project", "volumes: {d: {name: 'j-{{.Task.Slot}}'}}", "volumes.d.name", "only Swarm fills in {{.Task.Slot}}"},
		{"project", "volumes: {d: {external: ture}}", "volumes.external", "write true or false"},
		{"project", "secrets: {s: {driver: vault}}", "secrets.driver", "ignore: [secrets.driver]"},
		{"service", `environment: ['ID={{ index .Node.Labels "$PW" }}']`, "environment", "only Swarm fills in {{.Node.Labels}}"},
		{"service", "command: [run, '{{.Service.Name}}']", "command", "only Swarm"},
		{"service", "env_file: slot.env", "env_file", "(slot.env, line 1)"},
		{"service", "restart: ALWAYS", "restart", "write one of always, "},
		{"service", "pull_policy: allways", "pull_policy", "write one of always, "},
		{"service", "read_only: ture", "read_only", "write true or false"},
		{"service", "mem_limit: lots", "mem_limit", "no equivalent"},
		{"service", "umask: '0099'", "umask", "no equivalent"},
		{"service", "volumes: ['d:/d:readonly']", "volumes", "check its spelling"},
		{"service", "security_opt: [no-new-privileges, 'seccomp=strict.json']", "security_opt", "ignore: [security_opt]"},
		{"service", "deploy: {placement: {constraints: [node.hostname != n1]}}", "deploy.placement.constraints", "one node.hostname"},
		{"service", "triggers: {manual: true}", "triggers", "only a job"},
		{"project", "services: {}, worker: {image: a}", "worker", "its indentation"},
		{"project", "include: [typos.yaml], services: {d: {profiles: [x]}}", "volume", "(typos.yaml, line 2)"},
		{"project", "include: [own.yaml]", "x-selfware", "move it to the main file"},
		{"service", "extends: {file: typos.yaml, service: d}", "extends.flie", "did you mean file?"},
		{"service", "enviroment: [A=$PW]", "enviroment", "did you mean environment?"},
		{"service", "mem_limt: 1g", "mem_limt", "did you mean mem_limit?"},
		{"service", "dns: $PW", "dns", "name servers"},
		{"service", "configs: [{source: site, uid: $PW, x-note: a}]", "configs.uid", "make it a secret"},
		{"service", "depends_on: {b: {restart: true}}", "depends_on.restart", "does not restart"},
		{"service", "pre_start: [{command: x, image: $PW}]", "pre_start.image", "the image and the settings of its"},
		{"service", "pre_start: [{command: x, per_replica: false}]", "pre_start.per_replica", "each replica"},
	} {
		deployed, messages := convertKeys(file, c.scope, c.keys)
		isWarning := slices.Contains([]string{"x-selfware", "configs.uid", "depends_on.restart", "pre_start.per_replica"}, c.path)
		_, note, _ := strings.Cut(messages, "compose.yaml:\n")
		if (deployed != "") != isWarning || !strings.Contains(messages, c.want) || matchesRegexp(`hunter2|\n`, cmp.Or(note, messages)) {
			t.Errorf("want one note with %q for %s, got %q", c.want, c.keys, messages)
		}
		if _, messages := convertKeys(file, c.scope, c.keys+", x-selfware: {ignore: ["+c.path+"]}"); messages != "" {
			t.Errorf("ignore must silence %s, got %q", c.path, messages)
		}
	}
}

func TestTemplatesOfOtherToolsAreNoPlaceholders(t *testing.T) {
	const keys = "command: ['{{.Name}}', '{{ .Values.Service.Port }}', '{{a}} .Task.Slot'], x-unused: '{{.Task.Slot}}'"
	if deployed, messages := convertKeys(writeKeyProject(t), "service", keys); deployed == "" || messages != "" {
		t.Errorf("got %q", messages)
	}
}

const keysPageIntro = `# Keys of Compose

<!-- Made from internal/importer/compose_keys.go by: UPDATE=1 go test ./internal/importer -run Reference -->

**A key that isolates something, selects data or runs something is honoured. If it cannot be, it is an error.** An
unknown key, a misspelled value and a placeholder of Swarm are errors too. [Errors](compose.md#errors) says how to
accept one. A warning is only for a key whose loss changes no result.

A row also covers the keys inside its keys, unless they have a row of their own. Of several rows for one key, the first
that fits the value applies.
`

// UPDATE=1 writes the page.
func TestReferenceOfKeysIsCurrent(t *testing.T) {
	const page = "../../docs/reference/compose-keys.md"
	text := keysPageIntro
	for i, rules := range [][]keyRule{serviceKeyRules, projectKeyRules} {
		text += "\n## " + []string{"Keys of a service or a job", "Keys at the top of a file"}[i] + "\n\n| Keys | With the value | Result | Note |\n|---|---|---|---|\n"
		for _, r := range rules {
			result := map[outcome]string{honoured: "honoured", refused: "**error**", warned: "warning", unneeded: "not needed"}[r.outcome]
			note := r.why
			if note == asAnyway {
				note = ""
			}
			text += fmt.Sprintf("| `%s` | %s | %s | %s |\n", strings.ReplaceAll(r.paths, " ", "`, `"), r.when.text, result, note)
		}
	}
	if os.Getenv("UPDATE") != "" {
		must(t, os.WriteFile(page, []byte(text), 0o644))
	}
	if got, _ := os.ReadFile(page); string(got) != text {
		t.Error("docs/reference/compose-keys.md is not current; run this test with UPDATE=1")
	}
}
