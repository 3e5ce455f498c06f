package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// putImported writes a file into dir, and applies what import makes of it as the tree of a name.
func (c *cluster) putImported(name, dir, file, text string) {
	c.T.Helper()
	path := filepath.Join(dir, file)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		c.T.Fatal(err)
	}
	c.Submit(c.CLI("import", "--name", name, path, "--data", c.Nodes[0].Dir))
}

// untilPrinted repeats a command until its output has a text.
func (c *cluster) untilPrinted(want string, args ...string) {
	c.T.Helper()
	c.Wait(want, func(apitype.Status) string {
		if out, errs, _ := lab.Run(c.T, c.Bin, append(args, "--data", c.Nodes[0].Dir)...); !strings.Contains(out, want) {
			return "it prints " + out + errs
		}
		return ""
	})
}

// What the README says of programs written for systemd.
func TestImportedUnitReportsAsToSystemd(t *testing.T) {
	need.Program(t, "systemd-notify")
	c, dir := startCluster(t, 1, "lan"), t.TempDir()
	touch := func(name string) {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c.putImported("unit", dir, "app.service", `[Service]
Type=notify
NotifyAccess=all
WatchdogSec=5
WorkingDirectory=%Y
ExecStart=/bin/sh -c 'systemd-notify --status=loading; until [ -e loaded ]; do sleep 0.1; done; \
  systemd-notify --ready "--status=beats every $$WATCHDOG_USEC"; until [ -e hang ]; do systemd-notify WATCHDOG=1; sleep 0.1; done; exec sleep 1000'
`)
	c.untilPrinted("loading", "tree", "unit")
	c.untilPrinted("starting", "tree", "unit")
	touch("loaded")
	c.untilPrinted("beats every 5000000", "tree", "unit")
	c.untilPrinted("running", "tree", "unit")
	touch("hang")
	c.untilPrinted("heartbeat", "why", "unit/app")
	c.untilPrinted("failed", "tree", "unit")
}

func TestImportedProgramsRunInOrderAndOnDemand(t *testing.T) {
	c, dir := startCluster(t, 1, "lan"), t.TempDir()
	c.putImported("heroku", dir, "Procfile", "web: cat released; exec sleep 1000\nrelease: sleep 0.5; echo version 2 > released")
	c.putImported("compose", dir, "compose.yaml", `services:
  web: {command: "sh -c 'cat ready; exec sleep 1000'", depends_on: {db: {condition: service_healthy}}}
  db: {command: "sh -c 'sleep 0.5; echo db is up > ready; exec sleep 1000'", healthcheck: {test: test -s ready}}`)
	c.putImported("cron", dir, "crontab", "WHO=all\n@yearly echo $WHO; cat%is well")
	c.putImported("manual", dir, "a.conf", "[program:tool]\ncommand=sleep 1000\nautostart=false")
	c.untilPrinted("version 2", "logs", "heroku/web")
	c.untilPrinted("db is up", "logs", "compose/web")
	c.untilPrinted("all\nis well", "run-job", "cron/echo")
	c.CLI("scale", "manual/tool", "1", "--data", c.Nodes[0].Dir)
	c.untilPrinted("runs on", "why", "manual/tool/1")
}
