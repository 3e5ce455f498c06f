package importer

import (
	"reflect"
	"strings"
	"testing"
)

func TestEdition2KeepsTheMeaningOfSettings(t *testing.T) {
	const unit, service = "[Service]\nExecStart=/bin/app\n", "services:\n  a:\n    command: app\n    "
	for _, c := range []struct{ format, text, want, unwanted string }{
		{"procfile", "web: app $(hostname)", "expand: ports", "on_exhausted"},
		{"procfile", "release: migrate\nweb: app $(date +%F)", "on_exhausted: {retry_after: ", "expand"},
		{"procfile", "release: migrate\na: app\nb: app $(pwd)", "expand: ports", "retry_after"},
		{"systemd", unit + "EnvironmentFile=/etc/default/app", "env_format: plain", "expand"},
		{"systemd", unit + "Restart=always\nStartLimitBurst=3", "on_exhausted: give_up", "env_format"},
		{"systemd", unit + "Restart=always\nRestartSec=60", "on_exhausted: {retry_after: ", "give_up"},
		{"systemd", unit + "Restart=always", "edition: 2\nname:", "on_exhausted"},
		{"compose", service + "env_file: app.env", "env_file", "env_format"},
		{"compose", service + "env_file: [{path: app.env, format: raw}]", "env_format: plain", "expand"},
		{"compose", service + "deploy: {replicas: 2, update_config: {failure_action: pause}}", "auto_revert: false", "not carried over"},
		{"compose", service + "deploy: {update_config: {order: start-first, monitor: 5s}}", "order: start_first", "not carried over"},
	} {
		text, s := imported(t, "-", c.text, Options{Format: c.format, Edition: 2})
		if s.Edition != 2 || !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
			t.Errorf("want %q and no %q for\n%s\ngot\n%s", c.want, c.unwanted, c.text, text)
		}
	}
}

func TestEveryKeyIsImportedInEdition2(t *testing.T) {
	for _, c := range keyCases(t) {
		hasImageOrStages := c.format == "compose" && matchesRegexp(`image|build|depends_on`, c.with(c.setting))
		if c.yaml == "" || hasImageOrStages { // see compose_image_test.go
			continue
		}
		_, old := imported(t, "-", c.with(c.setting), Options{Format: c.format})
		text, s := imported(t, "-", c.with(c.setting), Options{Format: c.format, Edition: 2})
		if len(s.Children) != len(old.Children) {
			t.Fatalf("%s has other children:\n%s", c.setting, text)
		}
		for i, child := range s.Children {
			p := child.Program
			if p != nil && (p.ExpandEnv || !reflect.DeepEqual(p.Argv, old.Children[i].Program.Argv)) {
				t.Errorf("%s runs another command:\n%s", c.setting, text)
			}
		}
	}
}
