package cli

import (
	"archive/tar"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
)

// leakyTree has a secret in each place for one, and fails in ways that quote them. All begin with Zq.
const leakyTree = `name: vault # ZqComment
children:
  - id: clerk
    run: [sh, -c, 'echo ZqStdout $DB $FROMFILE $STORED $OFNODE; exec sleep 999', ZqArgument, --password=ZqFlag, -pZqShort]
    env: {DB: "postgres://ann:ZqEnv@db/x", STORED: {secret: vault/db}}
    env_file: DIR/good.env
    after_stop: [{run: "true ZqHook"}]
    reload: {run: "true ZqReload"}
    liveness: {exec: ["true", ZqLiveness]}
  - {id: crash, run: "sh -c 'echo ZqStderr >&2; exit 3'", GIVEUP}
  - {id: hook, run: sleep 999, before_start: {run: "sh -c 'echo Z\"\"qHookOutput; exit 1'"}, GIVEUP}
  - {id: url, run: sleep 999, probe: {http: "http://ann:ZqUser@IP:7402/ZqPath?key=ZqQuery", start_timeout: 1s}, GIVEUP}
  - {id: check, run: sleep 999, probe: {exec: [sh, -c, "echo ZqCheck; exit 1"], start_timeout: 1s}, GIVEUP}
  - {id: typo, run: [KEY=ZqProgram, sleep], GIVEUP}
  - {id: file, run: sleep 999, env_file: DIR/bad.env, GIVEUP}
  - {id: job, run: "true", schedule: "0 0 1 1 *"}
  - {id: pens, pool: {size: 1, max: 1, template: {run: sleep 999, env: {KEY: ZqTemplate}}}}
`

// unpacked returns names and texts of all files in an archive.
func unpacked(t *testing.T, archive string) string {
	t.Helper()
	zipped, err := gzip.NewReader(strings.NewReader(archive))
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for files := tar.NewReader(zipped); ; {
		head, err := files.Next()
		if err == io.EOF {
			return all.String()
		} else if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&all, "==> %s\n", head.Name)
		_, _ = io.Copy(&all, files) // Next has the same error
	}
}

// plant puts secrets into a cluster, and returns those that the cluster has made itself.
func plant(t *testing.T, c *lab.Cluster) (made []string) {
	l := live{Cluster: c, dir: t.TempDir(), data: c.Nodes[0].Dir}
	tree := strings.NewReplacer("DIR", l.dir, "IP", c.Nodes[0].IP, "GIVEUP", "max_restarts: 0, on_exhausted: give_up").Replace(leakyTree)
	for name, text := range map[string]string{"vault.yaml": tree, "good.env": "FROMFILE=ZqEnvFile\n", "bad.env": "ZqBadLine\n"} {
		if err := os.WriteFile(filepath.Join(l.dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if r := runBinary(t, l.dir, "ZqStored", "secret", "set", "vault/db", "--data", l.data); r.code != 0 {
		t.Fatal(r.err)
	}
	l.run(t, "apply vault.yaml")
	c.CLI("run-job", "--data", l.data, "vault/job", "--", "ZqJobArgument")
	l.run(t, "pause vault/pens --why ZqReason")
	eventuallyHas(t, func() string { return l.run(t, "events") }, "ZqHookOutput", "ZqPath", "ZqProgram", "ZqReason")
	for _, line := range []string{"token", "token --worker", "access add ci --role view --print", "recovery-code"} {
		made = append(made, strings.TrimSpace(l.run(t, line)))
	}
	key, err := os.ReadFile(filepath.Join(l.data, "node.key"))
	if err != nil {
		t.Fatal(err)
	}
	return append(made, strings.Split(string(key), "\n")[2])
}

func TestBundleHasNoSecrets(t *testing.T) {
	t.Parallel()
	env := []string{"OFNODE=ZqNode"}
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan", Env: map[string][]string{"n1": env, "n2": env, "n3": env}})
	pattern := "Zq|qHookOutput"
	for _, secret := range plant(t, c) {
		pattern += "|" + regexp.QuoteMeta(secret[len(secret)-16:])
	}
	bundle := func(more ...string) string {
		return unpacked(t, c.CLI(append([]string{"bundle", "-", "--data", c.Nodes[0].Dir}, more...)...))
	}
	check := func(when string, wants ...string) {
		t.Helper()
		wants = append(wants, "/why/vault+crash.txt", "exit code 3", "--password=‹6›", "/events.txt", "/status.json", "/doctor.txt", "/node-n1/system.txt")
		text := eventuallyHas(t, func() string { return bundle() }, wants...)
		if leaks := regexp.MustCompile(".*("+pattern+").*").FindAllString(text, -1); leaks != nil {
			t.Errorf("%s, the bundle has secrets:\n%s", when, strings.Join(leaks, "\n"))
		}
	}
	check("with all nodes", "Missing:\n  nothing", "/node-n3/metrics-2.txt", "/node-n2/goroutines.txt", `msg="child started"`)
	eventuallyHas(t, func() string { return bundle("--logs", "vault/clerk") }, "ZqStdout postgres://ann:ZqEnv@db/x ZqEnvFile ZqStored")
	c.Kill(c.Nodes[1])
	c.Kill(c.Nodes[2])
	check("without a leader", `"margin": -1`, "node n2: ", "/node-n1/log.txt")
	c.Stop(c.Nodes[0])
	check("from the data dir", "from the data dir of n1")
}
