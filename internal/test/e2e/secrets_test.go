package e2e

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// secretTree has children that say whether they have their secret, and never which.
const secretTree = `name: shop
update: none
children:
  - id: api
    run: [sh, -c, 'echo $(sha256sum <$CREDENTIALS_DIRECTORY/db) $(printf %%s "$DB" | sha256sum) >>%[1]s/api; exec sleep 100000']
    secrets: {db: shop/db}
    env: {<<: MARK, DB: {secret: shop/db}}
    readiness: {exec: [sh, -c, 'test "$DB" = "$(cat $CREDENTIALS_DIRECTORY/db)"'], interval: 200ms}
  - id: told
    run: [sh, -c, 'trap "sha256sum <$CREDENTIALS_DIRECTORY/db >>%[1]s/told" HUP; while :; do sleep 0.05; done']
    secrets: {db: shop/db}
    on_secret: SIGHUP
    env: MARK
`

// TestSecrets: a child has its secrets wherever and however it starts, and nothing else has them: no file of
// a node, no log at level debug, no snapshot, no answer, no argument list.
func TestSecrets(t *testing.T) {
	c := startCluster(t, 3, "lan")
	first, dir := c.Nodes[0], t.TempDir()
	set := func(value string) {
		t.Helper()
		c.CLIWithInput(value+"\n", nil, "secret", "set", "shop/db", "--data", first.Dir)
	}
	starts := 0
	has := func(why, child, value string, times int) {
		t.Helper()
		sum := sha256.Sum256([]byte(value))
		c.Wait(why, func(s apitype.Status) string {
			text, _ := os.ReadFile(filepath.Join(dir, child))
			lines := strings.Split(string(text), "\n")
			if len(lines) != starts+1 || strings.Count(lines[len(lines)-2], hex.EncodeToString(sum[:])) != times {
				return fmt.Sprintf("start %d of %s has said %q", starts, child, text)
			}
			return c.MissingChildren(s, []string{"shop/api", "shop/told"})
		})
	}
	apiRuns := func(why, value string) {
		t.Helper()
		starts++
		has(why, "api", value, 2)
	}
	const one, two = "canary-one-4f1c", "canary-two-83ad"
	set(one)
	c.Submit(fmt.Sprintf(secretTree, dir))
	apiRuns("the first start", one)
	s := c.Status()
	on := lab.Workers(s)["shop/api"]
	kill9(t, on.PID)
	apiRuns("a restart in place", one)
	c.CLI("move", "shop/api", "--data", first.Dir)
	apiRuns("a move", one)
	for _, p := range c.Nodes {
		c.CLI("upgrade", "--data", p.Dir, "--binary", c.Bin)
		c.Settled()
	}
	s = c.Wait("all nodes are back", func(s apitype.Status) string { return lab.MissingVoters(s, 3) })
	kill9(t, lab.Workers(s)["shop/api"].PID)
	apiRuns("a restart after the upgrade of its node", one)
	told := lab.Workers(s)["shop/told"]
	set(two)
	apiRuns("a new value", two)
	starts = 1
	has("the signal", "told", two, 1)
	s = c.Status()
	if now := lab.Workers(s)["shop/told"]; now.PID != told.PID || told.PID == 0 {
		t.Errorf("the child with on_secret was pid %d, and is %d", told.PID, now.PID)
	}
	c.Kill(c.Leader())
	c.Wait("another leader", func(s apitype.Status) string { return c.MissingChildren(s, []string{"shop/api", "shop/told"}) })
	c.Settled()
	c.searchFor(one, two)
}

// searchFor fails if one of these texts is anywhere but in the processes that may have it.
func (c *cluster) searchFor(secrets ...string) {
	c.T.Helper()
	var forms [][]byte
	for _, s := range secrets {
		for shift := range 3 { // base64 depends on the place
			text := base64.StdEncoding.EncodeToString([]byte(strings.Repeat("x", shift) + s))
			forms = append(forms, []byte(text[4*((shift+2)/3):len(text)-4]))
		}
		forms = append(forms, []byte(s), []byte(hex.EncodeToString([]byte(s))))
	}
	look := func(where string, data []byte) {
		for _, form := range forms {
			if at := bytes.Index(data, form); at >= 0 {
				c.T.Errorf("%s has %q", where, data[max(0, at-40):min(len(data), at+40)])
			}
		}
	}
	files := 0
	for _, p := range c.Nodes {
		_ = filepath.WalkDir(p.Dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.Type().IsRegular() {
				data, _ := os.ReadFile(path)
				look(path, data)
				files++
			}
			return nil
		})
		log, err := os.ReadFile(c.LogFile(p))
		if err != nil || !bytes.Contains(log, []byte("level=DEBUG")) {
			c.T.Errorf("the log of %s has no level debug: %v", p.Name, err)
		}
		look(c.LogFile(p), log)
	}
	saved := filepath.Join(c.T.TempDir(), "snapshot")
	running := c.RunningNodes()[0]
	c.CLI("raft", "snapshot", "save", saved, "--data", running.Dir)
	data, err := os.ReadFile(saved)
	if err != nil || !bytes.Contains(data, []byte("shop/db")) {
		c.T.Errorf("the snapshot does not know the secret: %v", err)
	}
	look("the snapshot", data)
	lists, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, list := range lists {
		data, _ := os.ReadFile(list)
		look(list, data)
	}
	answers := c.answers(running)
	for path, text := range answers {
		look("GET "+path, text)
	}
	if files < 10 || len(answers) < 10 {
		c.T.Errorf("%d files and %d answers were read", files, len(answers))
	}
}

// answers asks a node for all that can be read.
func (c *cluster) answers(n *lab.Node) map[string][]byte {
	c.T.Helper()
	get := func(path string) ([]byte, error) {
		resp, err := n.AdminClient().Get(n.API() + path)
		if err != nil {
			return nil, err
		}
		defer resp.Body.Close()
		return io.ReadAll(resp.Body)
	}
	var doc struct {
		Paths map[string]map[string]any `json:"paths"`
	}
	text, err := get("/openapi.json")
	if err == nil {
		err = json.Unmarshal(text, &doc)
	}
	if err != nil {
		c.T.Fatal(err)
	}
	answers := make(map[string][]byte)
	values := strings.NewReplacer("{name}", "shop", "{path}", "shop%2Fapi", "{node}", "n1")
	for path, methods := range doc.Paths {
		if methods["get"] == nil || strings.Contains(path, "stream") {
			continue
		}
		for _, query := range []string{"", "?path=shop/api"} {
			text, err := get(values.Replace(path) + query)
			if err != nil {
				c.T.Errorf("GET %s: %v", path, err)
			}
			answers[path+query] = text
		}
	}
	return answers
}
