package importer

import (
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

func TestCommandsOfTheExtensionAreEncrypted(t *testing.T) {
	t.Setenv("SHOP_PW", "hunter2")
	dir := writeFlatProject(t)
	for keys, want := range map[string]string{
		"run: 'db -p $SHOP_PW'":                              `run: [db, -p, "$(COMPOSE_ARG_1)"]`,
		"entrypoint: [$SHOP_PW], env: null":                  `entrypoint: ["$(COMPOSE_ARG_1)"]`,
		"reload: 'tell $$MAINPID $SHOP_PW'":                  `$MAINPID", "$(COMPOSE_ARG_1)"]]`,
		"before_start: [a b, {run: [c, $SHOP_PW]}]":          `[[a, b], {run: [c, "$(COMPOSE_ARG_1)"]}]`,
		"liveness: {exec: 'a $SHOP_PW', interval: '${N}s'}":  `{exec: [a, "$(COMPOSE_ARG_1)"], interval: 2s}`,
		"env: {A: a}, after_stop: [a, '$$(A)$SHOP_PW$$(A)']": `"$(A)$(COMPOSE_ARG_1)$(A)"`,
		"after_start: 'a $SHOP_PW | b'":                      "write it as a list",
		"after_start: [sh, -c, 'a $SHOP_PW | b']":            `[[sh, -c, "$(COMPOSE_ARG_1)"]]`,
	} {
		_, text := convertFlat(dir, imageCase{keys: "x-selfware: {" + keys + "}"}, compose.Flags{})
		if plain := cachedRegexp(`\{encrypt: .*?\}`).ReplaceAllString(text, ""); !strings.Contains(text, want) || strings.Contains(plain, "hunter2") {
			t.Errorf("want %s for %s, got\n%s", want, keys, text)
		}
	}
}

func TestMessagesAboutCommandsHideValues(t *testing.T) {
	t.Setenv("SHOP_PW", "hunter2")
	dir := writeFlatProject(t)
	for _, keys := range []string{"command: '$SHOP_PW ('", "entrypoint: '$SHOP_PW | b'", "post_start: [{command: '$SHOP_PW ('}]", "healthcheck: {test: [$SHOP_PW, a]}"} {
		p, text := convertFlat(dir, imageCase{keys: keys}, compose.Flags{})
		if p != nil {
			text = strings.Join(p.Warnings, "\n")
		}
		if strings.Contains(text, "hunter2") {
			t.Errorf("%s gives %s", keys, text)
		}
	}
}

func TestUnencryptedHookStaysUntilItChanges(t *testing.T) {
	dir := writeFlatProject(t)
	old, _ := convertFlat(dir, imageCase{keys: "x-selfware: {before_stop: 'flush hunter2'}"}, compose.Flags{})
	options := composedeploy.Options{FetchRunning: func(string) (tree.Spec, error) { return old.Tree, nil }}
	file := imageCase{keys: "x-selfware: {before_stop: 'flush $SHOP_PW'}"}.composeFile()
	for value, stays := range map[string]bool{"hunter2": true, "hunter3": false} {
		t.Setenv("SHOP_PW", value)
		p, err := ConvertProject(filepath.Join(dir, "compose.yaml"), []byte(file), options)
		if err != nil {
			t.Fatal(err)
		}
		warns := strings.Contains(strings.Join(p.Warnings, ""), "stay unencrypted")
		if reflect.DeepEqual(p.Tree, old.Tree) != stays || warns != stays || p.Tree.HasValuesToEncrypt() == stays {
			t.Errorf("%s gives %q and\n%s", value, p.Warnings, p.Text)
		}
	}
}

func TestImportEncryptsValuesFromOutside(t *testing.T) {
	t.Setenv("SHOP_PW", "hunter2")
	for keys, want := range map[string]string{
		"image: a, environment: {A: 'x:$PW@db', B: plain}":      `A: {encrypt: "x:hunter2$(id)@db"} B: plain`,
		"image: a, environment: [SHOP_PW]":                      "SHOP_PW: {encrypt: hunter2}",
		"image: a, env_file: .env":                              `PW: {encrypt: "hunter2$(id)"}`,
		"image: a, command: 'db -p $SHOP_PW'":                   `run: [db, -p, "$(COMPOSE_ARG_1)"] env: COMPOSE_ARG_1: {encrypt: hunter2}`,
		"image: a, healthcheck: {test: [CMD, ping, $SHOP_PW]}":  `exec: [ping, "$(COMPOSE_ARG_1)"]`,
		"image: a, post_start: [{command: [tell, $SHOP_PW]}]":   `[tell, "$(COMPOSE_ARG_1)"]`,
		"command: ./on-the-machine, environment: {A: $SHOP_PW}": "A: {encrypt: hunter2}",
	} {
		text := importCompose(t, map[string]string{"compose.yaml": "services: {a: {" + keys + "}}", ".env": "PW='hunter2$(id)'"})
		if plain := cachedRegexp(`\{encrypt: .*?\}`).ReplaceAllString(text, ""); !strings.Contains(text, want) || strings.Contains(plain, "hunter2") {
			t.Errorf("want %s for %s, got\n%s", want, keys, text)
		}
	}
}
