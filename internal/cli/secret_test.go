package cli

import (
	"strings"
	"testing"
)

// TestSecretSetWaits: the exit code says whether the programs run with the new value.
func TestSecretSetWaits(t *testing.T) {
	t.Parallel()
	const file = `edition: 2
name: lab
children:
  - {id: cup, run: sleep 99, replicas: 1, update: {min_ready: 10ms}, env: {DB: {secret: lab/db}}, before_start: {run: "test $(DB) != bad"}}
`
	broken := strings.Replace(file, "!= bad", "= bad", 1)
	l := startLive(t, map[string]string{"old": "good1", "new": "good2", "wrong": "bad", "lab.yaml": file, "broken.yaml": broken})
	l.run(t, "secret set lab/db=old --wait")                // the tree does not exist yet
	l.run(t, "apply lab.yaml --wait --stable-for 0s --yes") // the secret is an argument
	l.expect(t, "secret set lab/db=wrong --timeout 1s", 2, "no effect without --wait")
	l.expect(t, "secret set lab/db=wrong --wait", 1, "the update is halted")
	l.expect(t, "secret set lab/db=new --wait --stable-for 0s", 0, "tree lab is running")

	// An earlier rollback is no failure of the secret.
	l.expect(t, "apply broken.yaml --wait", 1, "rolled back")
	l.expect(t, "tree lab", 0, `reverted to the previous revision at \d{4}-`)
	l.expect(t, "secret set lab/db=new --wait --stable-for 0s", 0, "unchanged")
}
