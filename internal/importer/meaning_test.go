package importer

import (
	"os"
	"path/filepath"
	"testing"
)

// meaningCase is a file, with the texts that its import must have. A text after a ! must be missing.
type meaningCase struct {
	text string
	want []string
}

func runMeaningCases(t *testing.T, path, start string, cases []meaningCase) {
	for _, c := range cases {
		relatedCase{c.text, path, map[string]string{path: start + c.text}, c.want}.run(t, Options{Node: "n1"})
	}
}

const (
	returnsAfterReboot = "restart_type: transient max_restarts: 0 on_exhausted: give_up"
	enabled            = "\n[Install]\nWantedBy=multi-user.target"
)

func TestProgramThatStartsAtBootReturnsAfterReboot(t *testing.T) {
	returns, staysDown := []string{returnsAfterReboot}, []string{"restart_type: temporary"}
	runMeaningCases(t, "a.service", vendorUnit, []meaningCase{
		{enabled, returns},
		{"Restart=no" + enabled, returns},
		{"Restart=always\nRestart=" + enabled, returns},
		{"Restart=never" + enabled, returns},
		{"Restart=no\n[Install]\nUpheldBy=multi-user.target", returns},
		{"Type=oneshot" + enabled, []string{returnsAfterReboot, "runs it at every boot"}},
		{"Type=oneshot\nRemainAfterExit=yes" + enabled, []string{returnsAfterReboot, "run: [/bin/sleep, infinity]", "!runs it at every boot"}},
		{"Restart=no", staysDown},
		{"Restart=no" + enabled + "\nWantedBy=", staysDown},
		{"Type=oneshot\nRemainAfterExit=yes" + enabled + "\n[Timer]\nOnCalendar=daily", []string{"restart_type: temporary", "!sleep"}},
	})
	relatedCase{"linked", libUnits + "a.service", map[string]string{
		libUnits + "a.service": vendorUnit, etcUnits + "multi-user.target.wants/a.service": "-> /lib/systemd/system/a.service",
	}, returns}.run(t, Options{})
	runMeaningCases(t, "supervisord.conf", "[program:a]\ncommand=app\nautorestart=false\n", []meaningCase{
		{"", returns}, {"numprocs=2", returns}, {"autostart=false", staysDown},
	})
	runMeaningCases(t, "pm2.json", "script: app\nautorestart: false\n", []meaningCase{
		{"", returns}, {`cron_restart: "0 0 3 * * *"`, returns}, {"autostart: false", staysDown}, {`cron_restart: "0 3 * * *"`, staysDown},
	})
}

func TestUnitKeysMeanWhatTheyMeanToSystemd(t *testing.T) {
	const signals = "SIGHUP, SIGINT, SIGTERM, SIGPIPE"
	runMeaningCases(t, "a.service", vendorUnit, []meaningCase{
		{"Restart=on-failure", []string{"finish_on: [" + signals + "]"}},
		{"Restart=on-failure\nSuccessExitStatus=143 TERM\nRestartPreventExitStatus=143 SIGINT 6", []string{
			"finish_on: [143, SIGTERM, SIGHUP, SIGINT, SIGPIPE] never_restart_on: [6]", "!not carried over"}},
		{"Restart=on-failure\nType=oneshot", []string{"!finish_on"}},
		{"Restart=always", []string{"!finish_on"}},
		{"Restart=always\nRestartSec=1\nRestartMaxDelaySec=9", []string{"fixed: 1s", "not carried over: RestartMaxDelaySec"}},
		{"Restart=always\nStartLimitBurst=2", []string{"counts the first start"}},
		{"Persistent=yes\n[Timer]\nOnUnitActiveSec=1h\nPersistent=true", []string{"missed: skip", "not carried over: Persistent=true"}},
		{"[Timer]\nOnCalendar=daily\nOnCalendar=weekly", []string{"may run at the same time"}},
		{"Type=forking\n[Timer]\nOnCalendar=daily", []string{"not carried over: Type=forking"}},
		{"Type=forking\nPIDFile=a.pid\nTimeoutSec=5min", []string{"grace: 5m", "not carried over: the start limit of TimeoutSec"}},
		{"Type=oneshot\nExecStart=/second\nSuccessExitStatus=3", []string{"finish_on does not apply to the commands in before_start"}},
		{"ExecStop=/stop", []string{"does not run after the program has exited by itself"}},
		{"Type=oneshot\nExecStop=/stop", []string{"also runs after a failure"}},
		{"ExecStopPost=/log $SERVICE_RESULT", []string{"not carried over: $SERVICE_RESULT"}},
		{"Environment=LOGNAME=a\nExecStopPost=/log ${LOGNAME}", []string{"!not carried over"}},
		{"ExecStopPost=|true", []string{"login shell"}},
		{"WatchdogSec=30", []string{"heartbeat: 30s", "after twice that time"}},
		{"User=shop\nAmbientCapabilities=CAP_NET_RAW", []string{"sudo"}},
		{"ProtectSystem=strict", []string{"sudo"}},
		{"StateDirectory=a", []string{"keeps its mode"}},
		{"StandardOutput=file:/var/log/a", []string{"appends"}},
		{"EnvironmentFile=/etc/a[12].env", []string{"name each file"}},
	})
}

func TestPathOfUnitFindsNoProgram(t *testing.T) {
	runMeaningCases(t, "a.service", "[Service]\nEnvironment=PATH=/opt/venv/bin\n", []meaningCase{
		{"ExecStart=sh -c true", []string{"/bin/sh, -c,"}},
		{"ExecStart=no-such-program", []string{"run: [no-such-program]", "write its full path"}},
		{"ExecStart=/a\nRuntimeDirectory=a\nWorkingDirectory=/run/a", []string{"run: [/usr/bin/env, -C", `"PATH=/usr/bin:/bin && umask`}},
	})
}

func TestEnvFileLinesThatAreReadDifferentlyAreNamed(t *testing.T) {
	const unit = vendorUnit + "EnvironmentFile=%Y/env"
	for _, c := range []relatedCase{
		{"systemd", "a.service", map[string]string{"a.service": unit, "env": "A=1\nB=hidden\\ x\nexport C=1\nD=\"x\" # y\nE='\\'\nF=a \\\n b"},
			[]string{"lines 2, 3 and 4 of DIR/env", "!hidden"}},
		{"refused", "a.service", map[string]string{"a.service": unit, "env": "A=1\nset -a"}, []string{"a node refuses DIR/env: line 2"}},
		{"clean", "a.service", map[string]string{"a.service": unit, "env": "# a\\b\nA=\"x\\\"y\""}, []string{"!differently", "!refuses"}},
		{"foreman", "Procfile", map[string]string{"Procfile": "web: app", ".env": "A=1\nexport B=2"}, []string{"foreman ignores .env, line 2", "!line 1"}},
	} {
		c.run(t, Options{})
	}
}

func TestUserUnitKeepsTheStateOfAnOlderSystemd(t *testing.T) {
	const path, unit = ".config/systemd/user/a.service", vendorUnit + "StateDirectory=a"
	for _, c := range []relatedCase{
		{"old", path, map[string]string{path: unit, ".config/a/db": ""}, []string{"STATE_DIRECTORY: DIR/.config/a"}},
		{"new", path, map[string]string{path: unit, ".config/a/conf": "", ".local/state/a/db": ""}, []string{"STATE_DIRECTORY: DIR/.local/state/a"}},
		{"never run", path, map[string]string{path: unit}, []string{"STATE_DIRECTORY: DIR/.local/state/a"}},
	} {
		c.run(t, Options{})
	}
}

func TestProgramKeysMeanWhatTheyMeanToSupervisord(t *testing.T) {
	runMeaningCases(t, "supervisord.conf", "[program:a]\ncommand=app\n", []meaningCase{
		{"startretries=0", []string{"!max_restarts: 0", "not carried over: startretries=0"}},
		{"startretries=3", []string{"max_restarts: 3", "counts only failed starts"}},
		{"startsecs=5", []string{"min_uptime: 5s", "takes that for a failed start"}},
		{"autorestart=false", []string{"retries a start that fails"}},
		{"user=shop", []string{"HOME and USER"}},
		{"user=shop\nenvironment=HOME=/a,USER=a", []string{"!HOME and USER"}},
		{"stdout_logfile=/var/log/a", []string{"gets standard error too"}},
	})
}

func TestAppKeysMeanWhatTheyMeanToPM2(t *testing.T) {
	bin := t.TempDir()
	must(t, os.WriteFile(filepath.Join(bin, "uvicorn"), nil, 0o700))
	t.Setenv("PATH", bin)
	runMeaningCases(t, "pm2.json", "", []meaningCase{
		{"{script: uvicorn, interpreter: python3}", []string{"run: [python3, " + bin + "/uvicorn]"}},
		{"{script: a.js, kill_signal: SIGTERM}", []string{"stop_signal: SIGINT", "not carried over: kill_signal"}},
		{"{script: a.js, kill_timeout: 0}", []string{"grace: 1.6s"}},
		{"{script: a.js, instances: 2.0, max_restarts: 3.0}", []string{"replicas: 2", "max_restarts: 3"}},
		{"{script: a.js, exp_backoff_restart_delay: 100}", []string{"doubles"}},
		{"{script: a.js, stop_exit_codes: [0]}", []string{"killed by a signal"}},
		{"{script: a.js, out_file: logs/out}", []string{"Create the folder DIR/logs"}},
		{"{script: a.js, out_file: out}", []string{"!Create the folder"}},
		{`{script: a.js, autorestart: false, cron_restart: "0 3 * * *"}`, []string{"missed: skip", "pm2 also runs it once"}},
	})
}

func TestReleaseTakesAPortAsInForeman(t *testing.T) {
	runMeaningCases(t, "Procfile", "", []meaningCase{{"release: migrate\nweb: app", []string{`PORT: "5100"`}}})
}
