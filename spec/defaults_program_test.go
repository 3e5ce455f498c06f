package spec

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func parseOneChild(keys string) (tree.Spec, error) {
	return Parse("shop.yaml", []byte("name: shop\nchildren:\n- {id: a, "+keys+"}"))
}

// TestDefaultsRestartOnlyChangedPrograms removes the keys that switch the defaults off.
func TestDefaultsRestartOnlyChangedPrograms(t *testing.T) {
	for keys, restarts := range map[string]bool{
		`run: app`: false, `run: "app $(PORT) $$(PORT)", ports: {http: 80}, env: {A: b}`: false, `run: [sh, -c, "echo $(date +%s)"]`: false,
		`run: "app $(A)", env: {A: b}`: true, `run: "app $$(date)"`: true, `run: app, env: {A: b}, after_stop: "echo $(A)"`: true,
	} {
		for _, child := range []string{"%s", "pool: {template: {%s}}"} {
			file := "name: shop\nchildren:\n- {id: a, " + child + "}"
			before := parseAndRoundTrip(t, fmt.Sprintf(file, keys+", expand: ports, log: {max_age: never}"))
			after := parseAndRoundTrip(t, fmt.Sprintf(file, keys))
			notes := strings.Join(Reasons(Diff(&before, &after)), "\n")
			if strings.Contains(notes, "will restart") != restarts || !strings.Contains(notes, "shop/a: logs will expire after 30 days") {
				t.Errorf("%s: %q", fmt.Sprintf(child, keys), notes)
			}
		}
	}
}

func TestNamesThatCannotBeExpanded(t *testing.T) {
	for keys, want := range map[string]string{
		`run: [sh, -c, "echo $(date)"]`:                              "shop.yaml:3:25: run: $(date) is not set by env, ports or uses; write $$(date) to pass on",
		`run: "app $(LEVL)", env: {LEVEL: a}`:                        `did you mean "LEVEL"`,
		`run: "app $(TOKEN)", env_file: a`:                           "only a shell can read a variable of env_file",
		`run: app, env: {PATH: "$(PATH):/opt"}`:                      "shop.yaml:3:33: env.PATH: $(PATH) refers to itself",
		`run: "$(A)", env: {A: "$(B)", B: {secret: shop/b}}`:         "run: $(A) holds a secret",
		`run: app, probe: {tcp: "$(B)"}, env: {B: {secret: shop/b}}`: "probe: $(B) holds a secret",
		`pool: {template: {run: app, probe: {tcp: "h:$(P)"}}}`:       "shop.yaml:3:52: probe: $(P) is not set",
	} {
		if _, err := parseOneChild(keys); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", keys, err, want)
		}
	}
}
