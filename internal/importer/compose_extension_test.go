package importer

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

func TestVariablesInTheExtensionAreFilledInOrRefused(t *testing.T) {
	for keys, isFilled := range map[string]bool{
		`volumes: {homes: {path: /home, shared: true, subfolder: "@"}}`: true,
		`mounts: {/media: {host: "/srv/@"}}`:                            true,
		`log: {file: "/var/log/@.log"}`:                                 true,
		`dir: "/srv/@"`:                                                 true,
		`env: {SLOT: "@"}`:                                              true,
		`before_start: "migrate @"`:                                     true,
		`user: "@"`:                                                     false,
		`needs: {slot: "@"}`:                                            false,
		`scratch: ["/tmp/@"]`:                                           false,
		`secrets: {key: "shop/@"}`:                                      false,
	} {
		text := "name: shop\nservices:\n  web: {image: box, deploy: {replicas: 2}, x-selfware: {" + strings.ReplaceAll(keys, "@", "$$(SELFWARE_INSTANCE)") + "}}\n"
		p, err := ConvertProject(filepath.Join(t.TempDir(), "compose.yaml"), []byte(text), composedeploy.Options{})
		if (err == nil) != isFilled {
			t.Errorf("%s: got the error %v", keys, err)
		}
		if err != nil {
			continue
		}
		started := expand.FillPaths(p.Tree.Children[0].Program, "4711")
		if started.ExpandEnv {
			started = expand.Program(started, tree.Variables{tree.EnvInstance: "4711"}).Program
		}
		if got, _ := json.Marshal(started); !strings.Contains(string(got), "4711") || strings.Contains(string(got), "$(") {
			t.Errorf("%s is not filled in: %s", keys, got)
		}
	}
}
