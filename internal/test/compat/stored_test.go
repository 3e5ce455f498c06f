package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// storedPrefix begins the addresses of the node in the stored data, and of its ports.
const storedPrefix = "127.0.173."

// storedDataDirs are the data dirs in testdata, with the last log entry and the hash of the state
// after it, as their release computes them.
var storedDataDirs = []struct {
	release, archive, hash string
	index                  uint64
}{
	{frozen.Version02, "log.tar.gz", "e6816e9cbde01b00507a4096f98b087afae954473b6d27e099212ee6633d29ac", 29},
	{frozen.Version02, "snapshot.tar.gz", "66d6b10131509a5704fe13a7c39cef7f11d25d508674a743895a52bca1c1394f", 50},
	{frozen.Version03, "data.tar.gz", "1036abd36edd5fb91d44f9adcb37a46f43538e60f08ba9ef2a2c2cc64a9fc92d", 44},
	{frozen.Version04, "n1-data.tar.gz", "b06fd457d77a4044c879145096416861c03a2df49c8d61d10659fe71cbdb4fd4", 99},
	{frozen.Version05, "data.tar.gz", "07f04cd5807bbba1458d5954728c6c30769955ea848122db957a96716f26ed6b", 55},
	{frozen.Version06, "data.tar.gz", "6a109112966e89f5d50ce86da26dae5bddb7943b0c50d4a8232256424d748383", 61},
	{frozen.Version07, "data.tar.gz", "28971b20761b96b3efc93af110e0a8ae6796c8cf2f71cd8bd665ec61a8178f7a", 78},
}

// storedFile returns the path of a file that a release has written. The README.md beside it says how.
func storedFile(release, name string) string {
	return filepath.Join(lab.Root(), "internal", "test", "compat", "testdata", release, name)
}

func readStored(t *testing.T, release, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(storedFile(release, name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func unpackStored(t *testing.T, release, archive, dir string) {
	t.Helper()
	need.Program(t, "tar", "gzip")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("tar", "xzf", storedFile(release, archive), "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("cannot unpack %s: %v\n%s", archive, err, out)
	}
	// What shop/api printed under version 0.2 must not pass for its output under this build.
	if err := os.RemoveAll(filepath.Join(dir, "logs", "shop", "api")); err != nil {
		t.Fatal(err)
	}
}

// TestStoredLogsReplay: the log in a data dir of a release leads to the same state as it did
// there, also after this build has had the store open.
func TestStoredLogsReplay(t *testing.T) {
	for _, stored := range storedDataDirs {
		dir := t.TempDir()
		unpackStored(t, stored.release, stored.archive, dir)
		for _, opening := range []string{"first", "second"} {
			store, err := raftstore.Open(raftstore.Config{Dir: filepath.Join(dir, "raft")})
			if err != nil {
				t.Fatalf("%s, %s opening: %v", stored.archive, opening, err)
			}
			machine, err := cluster.Replay(store)
			if closeErr := store.Close(); err != nil || closeErr != nil {
				t.Fatalf("%s, %s opening: replay: %v; close: %v", stored.archive, opening, err, closeErr)
			}
			if index, hash, err := machine.Hash(); err != nil || index != stored.index || hash != stored.hash {
				t.Errorf("%s, %s opening: entry %d and state %s (%v), want %d and %s", stored.archive, opening, index, hash, err, stored.index, stored.hash)
			}
		}
	}
}

// TestStoredClusterRuns: the secrets, ports, jobs and credentials that version 0.2 has stored work in
// a node of this build.
func TestStoredClusterRuns(t *testing.T) {
	need.Program(t, "python3")
	now := presentBuild(t)
	config := lab.Config{Bin: now.bin, Block: loopback.ReserveFixed(t, storedPrefix), Nodes: 1, Profile: "lan"}
	for _, stored := range storedDataDirs {
		if stored.release != frozen.Version02 {
			continue
		}
		t.Run(stored.archive, func(t *testing.T) {
			c := lab.NewCluster(t, config)
			p := c.Nodes[0]
			unpackStored(t, stored.release, stored.archive, p.Dir)
			for runs := 2; runs <= 3; runs++ { // the second start opens what this build has left
				c.Start(p)
				checkStoredTree(c, runs)
				checkStoredCredentials(c)
				if stored.archive == "snapshot.tar.gz" && runs == 2 {
					checkJSONFields(c, frozen.Version02)
				}
				if lines := strings.Count(c.CLI("logs", "shop/report", "--data", p.Dir), "report db-password\n"); lines != runs+1 {
					t.Errorf("the log of the job has the output of %d runs, want %d", lines, runs+1)
				}
				c.Stop(p)
			}
		})
	}
	t.Run("saved state in a new cluster", func(t *testing.T) {
		c := lab.StartCluster(t, config)
		c.CLI("raft", "snapshot", "restore", storedFile(frozen.Version02, "saved.state"), "--yes", "--recovery-code-file", storedFile(frozen.Version02, "recovery-code.txt"), "--data", c.Nodes[0].Dir)
		checkStoredTree(c, 2)
	})
}

// checkStoredTree checks that the tree of shop.yaml runs with its secrets and ports, and that its job
// has so many earlier runs. It runs the job once more.
func checkStoredTree(c *lab.Cluster, runs int) {
	c.T.Helper()
	c.Settled()
	p := c.Nodes[0]
	web := http.Client{Timeout: poll.Deadline, Transport: &http.Transport{DisableKeepAlives: true}}
	status := c.Wait("the stored tree", func(apitype.Status) string {
		for _, address := range []string{storedPrefix + "100:17301", p.IP + ":17302"} {
			response, err := web.Head("http://" + address)
			if err != nil {
				return err.Error()
			}
			response.Body.Close()
		}
		return ""
	})
	jobs := make(map[string]apitype.JobStatus)
	for _, child := range status.Trees[0].Children {
		if child.Job != nil {
			jobs[child.Path] = *child.Job
		}
	}
	if yearly := jobs["shop/yearly"]; yearly.Schedule != "15 3 1 7 *" || yearly.TimeZone != "Europe/Berlin" || len(jobs["shop/report"].Runs) != runs {
		c.T.Errorf("want a yearly job, and %d runs of shop/report: %+v", runs, jobs)
	}
	if out := c.CLI("run-job", "shop/report", "--data", p.Dir); out != "report db-password\n" {
		c.T.Errorf("the job printed %q, want its secret", out)
	}
	c.Wait("the output of shop/api", func(apitype.Status) string {
		out := c.CLI("logs", "shop/api", "-n", "1", "--data", p.Dir)
		if out != "db-password signing-key "+storedPrefix+"100:17301\n" {
			return fmt.Sprintf("it is %q, want both secrets and the address of shop/web", out)
		}
		return ""
	})
	checkPlanIsEmpty(c, frozen.Version02, "shop.yaml")
}

// checkPlanIsEmpty checks that a file which a release has applied would change nothing if it were applied again.
func checkPlanIsEmpty(c *lab.Cluster, release, file string) {
	c.T.Helper()
	var plan apitype.Plan
	out := c.CLI("plan", storedFile(release, file), "--json", "--data", c.Nodes[0].Dir)
	if err := json.Unmarshal([]byte(out), &plan); err != nil || plan.New || len(plan.Changes) > 0 {
		c.T.Errorf("the same file would change the stored tree (%v):\n%s", err, out)
	}
}

// checkStoredCredentials checks that each stored credential has the rights that it was given.
func checkStoredCredentials(c *lab.Cluster) {
	c.T.Helper()
	var credentials map[string]string
	if err := json.Unmarshal(readStored(c.T, frozen.Version02, "credentials.json"), &credentials); err != nil {
		c.T.Fatal(err)
	}
	for _, tt := range []struct {
		name, path string
		want       int
	}{
		{"viewer", "/v1/nodes", http.StatusOK},
		{"viewer", "/v1/logs?path=shop/api", http.StatusForbidden},
		{"deployer", "/v1/logs?path=shop/api", http.StatusOK},
		{"deployer", "/v1/logs?path=other/api", http.StatusForbidden},
		{"removed", "/v1/nodes", http.StatusUnauthorized},
	} {
		if got := statusWithCredential(c.T, c.Nodes[0].API()+tt.path, credentials[tt.name]); got != tt.want {
			c.T.Errorf("GET %s as %s: status %d, want %d", tt.path, tt.name, got, tt.want)
		}
	}
}

// checkJSONFields checks that commands print, with --json, each field that a release printed for the
// same state. A line of json_fields.txt has a command, the path of a field, and its type.
func checkJSONFields(c *lab.Cluster, release string) {
	c.T.Helper()
	fieldsOf := make(map[string]string) // by command
	for line := range strings.Lines(string(readStored(c.T, release, "json_fields.txt"))) {
		command, field, _ := strings.Cut(line, ": ")
		fieldsOf[command] += field
	}
	for command, was := range fieldsOf {
		args := append(strings.Fields(command), "--json")
		for i := range args {
			if strings.HasSuffix(args[i], ".yaml") {
				args[i] = storedFile(release, args[i])
			}
		}
		c.Wait("the fields of "+command+" --json", func(apitype.Status) string {
			var value any
			if err := json.Unmarshal([]byte(c.CLI(append([]string{"--data", c.Nodes[0].Dir}, args...)...)), &value); err != nil {
				return err.Error()
			}
			return strings.Join(frozen.Missing(was, jsonFields("", value)), ", ")
		})
	}
}

// jsonFields returns a line with the path and the type of each field in a decoded JSON value.
func jsonFields(path string, value any) (lines string) {
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			lines += jsonFields(path+"."+name, field)
		}
	case []any:
		for _, item := range value {
			lines += jsonFields(path+"[]", item)
		}
	default:
		lines = fmt.Sprintf("%s %T\n", path, value)
	}
	return lines
}
