package importer

import (
	"strings"
	"testing"
)

func TestDefaultsKeepTheMeaningOfSettings(t *testing.T) {
	const unit, service = "[Service]\nExecStart=/bin/app\n", "services:\n  a:\n    command: app\n    "
	for _, c := range []struct{ format, text, want, unwanted string }{
		{"procfile", "web: app $(hostname)", "expand: ports", "on_exhausted"},
		{"procfile", "web: app", "env_format: plain", "expand"},
		{"user-crontab", "@daily app $(hostname)", "expand: ports", "not carried over"},
		{"systemd", unit + "ExecStopPost=/bin/sh -c 'echo $$(hostname)'", "expand: ports", "not carried over"},
		{"supervisord", "[program:a]\ncommand=app\nenvironment=A=\"$$(x\"", "expand: ports", "not carried over"},
		{"compose", service + "healthcheck: {test: ping $$(hostname)}", "expand: ports", "not carried over"},
		{"procfile", "release: migrate\nweb: app $(date +%F)", "on_exhausted: {retry_after: 30s, max: 30s}", "expand"},
		{"procfile", "release: migrate\na: app\nb: app $(pwd)", "expand: ports", "retry_after"},
		{"systemd", unit + "EnvironmentFile=/etc/default/app", "env_format: plain", "expand"},
		{"systemd", unit + "Restart=always\nStartLimitBurst=3", "on_exhausted: give_up", "env_format"},
		{"systemd", unit + "Restart=always\nRestartSec=60", "on_exhausted: {retry_after: ", "give_up"},
		{"systemd", unit + "Restart=always", "restart_type: permanent", "on_exhausted"},
		{"compose", service + "env_file: app.env", "env_format: compose", "expand"},
		{"compose", service + "env_file: [{path: app.env, format: raw}]", "env_format: plain", "expand"},
		{"compose", service + "deploy: {replicas: 2, update_config: {failure_action: pause}}", "auto_revert: false", "not carried over"},
		{"compose", service + "deploy: {update_config: {order: start-first, monitor: 5s}}", "min_ready: 5s", "not carried over"},
	} {
		text, s := imported(t, "-", c.text, Options{Format: c.format})
		if firstWorker(s).Program.ExpandEnv || !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
			t.Errorf("want %q and no %q for\n%s\ngot\n%s", c.want, c.unwanted, c.text, text)
		}
	}
}

func TestEnvFileOfTheExtensionIsReadAsByCompose(t *testing.T) {
	for keys, want := range map[string]bool{"env_file: /app/env": true, "env_file: [/a, /b]": true, "env_format: plain, env_file: /app/env": false} {
		p := mustConvertFlat(t, writeFlatProject(t), "x-selfware: {"+keys+"}")
		if p.Tree.Children[0].Program.ComposeEnv != want || !strings.Contains(p.Text, "env_format: ") {
			t.Errorf("%s gives\n%s", keys, p.Text)
		}
	}
}
