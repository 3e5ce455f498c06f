package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCommandsExplainNamedPools(t *testing.T) {
	t.Parallel()
	file := func(keys string) string {
		return "edition: 2\nname: saas\nchildren: [{id: t, pool: {named: true, template: {run: sleep 99, volumes: data, " + keys + "}}}]"
	}
	l := startLive(t, map[string]string{"saas.yaml": file("")})
	l.run(t, "apply saas.yaml")
	l.run(t, "instances add saas/t acme bolt cora --wait --stable-for 100ms")

	l.expect(t, "instances remove saas/t atme --wait", 0, `^saas/t did not have the name atme\n.*nothing was stopped\n$`)
	l.expect(t, "instances remove saas/t atme cora --wait", 0, `no longer has the instance cora; saas/t did not have the name atme;.*\n(?s:.*)have exited`)
	l.expect(t, "instances add saas/t cora --dry-run", 0, "takes over the data .* saas/data/cora")
	l.expect(t, "instances add saas/t acme cora", 1, "takes over the data .* saas/data/cora(?s:.*)add --yes")
	if out, _ := l.typed(t, "instances add saas/t cora", "y\n"); strings.Count(out, "[y/N]") != 1 || !strings.Contains(out, "has the instance cora") {
		t.Errorf("a person sees:\n%s", out)
	}
	l.run(t, "instances remove saas/t cora --wait")
	l.expect(t, "delete saas/t/acme", 1, "run `selfware-node instances remove saas/t acme`")
	l.expect(t, "delete saas/t", 1, "take it out of the tree file")

	const backUpAll = "selfware-node instances list saas/t | xargs -I{} selfware-node run-job 'saas/t/{}/backup'"
	out := l.expectWithInput(t, 0, file("backup: {schedule: manual}"), "apply -", backUpAll).out
	if strings.Count(out, "first backup") != 1 {
		t.Errorf("want one hint for the pool:\n%s", out)
	}
	l.expectWithInput(t, 1, "", "run-job saas/t/backup", backUpAll)

	const warning = "saas/t loses its 2 names, which the next apply does not bring back"
	for _, line := range []string{"delete saas", "delete saas --purge"} {
		if out, _ := l.typed(t, line, "n\n"); !strings.Contains(out, warning+"; to avoid that, keep the tree, or first save the list with `selfware-node instances list saas/t`") {
			t.Errorf("%s asks:\n%s", line, out)
		}
	}
	l.expect(t, "delete saas --wait", 1, warning+"(?s:.*)nothing was changed; if you mean them, add --yes")
	l.expect(t, "instances list saas/t", 0, "acme\nbolt")
	l.expect(t, "delete saas --wait --yes", 0, warning+".*instances list saas/t")
}

func TestAdditionWaitsOnlyForAnInstanceThatServes(t *testing.T) {
	t.Parallel()
	const file = `name: saas
children:
- {id: done, pool: {named: true, template: {run: "true", restart_type: transient}}}
- {id: deaf, pool: {named: true, template: {run: sleep 99, ports: {http: %d}}}}`
	l := startLive(t, nil)
	l.expectWithInput(t, 0, fmt.Sprintf(file, l.Block.Port(0)), "apply -")
	for range 2 { // the second time, the instance has finished before the command
		l.expect(t, "instances add saas/done acme --wait", 1, "saas/done/acme \\(finished\\).*`selfware-node start saas/done/acme`")
	}
	l.expect(t, "instances add saas/deaf acme --wait --stable-for 1ms --timeout 2s", 1, "timed out(?s:.*)saas/deaf/acme")
}

func TestPortCommandsLookAtOneNamedInstance(t *testing.T) {
	t.Parallel()
	const file = `edition: 2
name: saas
children:
- {id: t, pool: {named: true, template: {run: sleep 99, ports: {dns: {at: %d, protocol: udp, optional: true}}}}}
- {id: web, pool: {named: true, template: {run: sleep 99, ports: {http: %d}}}}`
	l := startLive(t, nil)
	l.expectWithInput(t, 0, fmt.Sprintf(file, l.Block.Port(0), l.Block.Port(1)), "apply -")
	l.run(t, "instances add saas/t acme bolt --wait --stable-for 100ms")
	l.run(t, "stop saas/t/bolt --wait")
	l.expect(t, "ports saas/t/acme", 0, `saas/t/acme:dns +acme\.t\.saas\.internal\S+ +- +serving`)
	l.expect(t, "ports saas/t/bolt:dns", 0, `saas/t/bolt:dns .* refusing`)
	l.expect(t, "ports saas/t/nope", 1, `saas/t/nope`)
	l.expect(t, "forward saas/web/nope", 1, `its pool has no such name`)
}

func TestInstancesRunInTheirOwnPaths(t *testing.T) {
	t.Parallel()
	const keys = `run: [./serve], dir: "%[1]s/$(SELFWARE_INSTANCE)", env_file: "../$(SELFWARE_INSTANCE).env"`
	dir := t.TempDir()
	for _, instance := range []string{"acme", "1"} {
		script := "#!/bin/sh\nexec sleep 99\n"
		err := errors.Join(os.Mkdir(filepath.Join(dir, instance), 0o755), os.WriteFile(filepath.Join(dir, instance, "serve"), []byte(script), 0o755),
			os.WriteFile(filepath.Join(dir, instance+".env"), []byte("GREETING=hello-"+instance), 0o644))
		if err != nil {
			t.Fatal(err)
		}
	}
	l := startLive(t, nil)
	file := "name: saas\nchildren: [{id: t, pool: {named: true, template: {" + keys + "}}}, {id: r, replicas: 1, " + keys + "}]"
	l.expectWithInput(t, 0, fmt.Sprintf(file, dir), "apply - --wait --stable-for 100ms")
	l.run(t, "instances add saas/t acme --wait --stable-for 100ms")
	l.expect(t, "exec saas/t/acme -- printenv GREETING", 0, "hello-acme")
	l.expect(t, "exec saas/r/1 -- printenv GREETING", 0, "hello-1")
}
