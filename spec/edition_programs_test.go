package spec

import (
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func parseOneChild(edition, keys string) (tree.Spec, error) {
	return Parse("shop.yaml", []byte("edition: "+edition+"\nname: shop\nchildren:\n- {id: a, "+keys+"}"))
}

// TestEditionRestartsOnlyChangedPrograms also checks that each file survives formatting in both editions.
func TestEditionRestartsOnlyChangedPrograms(t *testing.T) {
	for keys, restarts := range map[string]bool{
		`run: app`: false, `func: app`: false, `run: app, log: {keep: 2}`: false, `run: app, log: {}`: false, `run: app, log: {max_age: never}`: false,
		`run: app, log: {max_age: 720h}`: false, `run: "app $(PORT) $$(PORT)", ports: {http: 80}, env: {A: b}`: false, `run: [sh, -c, "echo $(date +%s)"]`: false,
		`run: "app $(A)", env: {A: b}`: true, `run: "app $(A)", env: {A: b}, expand: env`: false, `run: "app $(date)", expand: ports`: false,
		`run: "app $$(date)"`: true, `run: app, env: {A: b}, after_stop: "echo $(A)"`: true, `func: app, env: {A: b, B: "$(A)"}`: true,
		`run: app, env_file: a`: true, `run: app, env_file: a, env_format: plain`: false, `run: app, env_file: a, env_format: compose`: false,
		`pool: {template: {run: "app $(A)", env: {A: b}}}`: true, `pool: {template: {run: "app $(A)", expand: ports, log: {max_age: never}}}`: false,
	} {
		var specs []*tree.Spec
		for _, edition := range []string{"1", "2"} {
			s, err := parseOneChild(edition, keys)
			again, errAgain := Parse("again.yaml", Format(s))
			if err != nil || errAgain != nil || !reflect.DeepEqual(s, again) {
				t.Fatalf("%s is formatted as\n%s%v %v", keys, Format(s), err, errAgain)
			}
			specs = append(specs, &s)
		}
		notes := strings.Join(Reasons(Diff(specs[0], specs[1])), "\n")
		expires := !strings.Contains(keys, "max_age") && !strings.Contains(keys, "func")
		if strings.Contains(notes, "will restart") != restarts || strings.Contains(notes, "shop/a: logs will expire after 30 days") != expires {
			t.Errorf("%s: %q", keys, notes)
		}
	}
}

func TestNamesThatCannotBeExpanded(t *testing.T) {
	for keys, want := range map[string]string{
		`run: [sh, -c, "echo $(date)"]`:                              "shop.yaml:4:25: run: $(date) is not set by env, ports or uses; write $$(date) to pass on",
		`run: "app $(LEVL)", env: {LEVEL: a}`:                        `did you mean "LEVEL"`,
		`run: "app $(TOKEN)", env_file: a`:                           "only a shell can read a variable of env_file",
		`run: app, env: {PATH: "$(PATH):/opt"}`:                      "shop.yaml:4:33: env.PATH: $(PATH) refers to itself",
		`run: "$(A)", env: {A: "$(B)", B: {secret: shop/b}}`:         "run: $(A) holds a secret",
		`run: app, probe: {tcp: "$(B)"}, env: {B: {secret: shop/b}}`: "probe: $(B) holds a secret",
		`pool: {template: {run: app, probe: {tcp: "h:$(P)"}}}`:       "shop.yaml:4:52: probe: $(P) is not set",
	} {
		if _, err := parseOneChild("2", keys); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", keys, err, want)
		}
	}
}
