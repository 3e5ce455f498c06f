package cli

import (
	"maps"
	"strings"
	"testing"
)

// TestLineEndOfASecret: what echo and editors add is left out, and no byte of anything else.
func TestLineEndOfASecret(t *testing.T) {
	for value, want := range map[string]string{
		"pass word\n": "pass word", "päss\tword\r\n": "päss\tword", "pass": "pass", "pass \n": "pass ",
		"two\nlines\n": "two\nlines\n", "\x00\n": "\x00\n", "\xff\n": "\xff\n", "\x1b[1m\n": "\x1b[1m\n", "\n": "", "": "",
	} {
		if got := string(withoutLineEnd([]byte(value))); got != want {
			t.Errorf("%q becomes %q, not %q", value, got, want)
		}
	}
}

// TestSecretArgs checks the forms of the arguments, and that no error repeats a value typed by mistake.
func TestSecretArgs(t *testing.T) {
	_, files, err := parseSecretArgs([]string{"shop/a=a=b.txt", "shop/b"})
	if err != nil || !maps.Equal(files, map[string]string{"shop/a": "a=b.txt", "shop/b": "-"}) {
		t.Errorf("%v, %v", files, err)
	}
	for args, want := range map[string]string{
		"shop/a hunter2": "argument 2 is not the name of a secret", "db=hunter2": `"db" is not a valid name`,
		"shop/a=x shop/a": "named twice", "shop/a=": "the file is missing",
	} {
		_, _, err := parseSecretArgs(strings.Fields(args))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", args, err)
		}
	}
}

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
	l.run(t, "secret set lab/db=old --wait") // the tree does not exist yet
	l.run(t, "apply lab.yaml --wait --stable-for 0s")
	l.expect(t, "secret set lab/db=wrong --timeout 1s", 2, "no effect without --wait")
	l.expect(t, "secret set lab/db=wrong --wait", 1, "the update is halted")
	l.expect(t, "secret set lab/db=new --wait --stable-for 0s", 0, "tree lab is running")

	// An earlier rollback is no failure of the secret.
	l.expect(t, "apply broken.yaml --wait", 1, "rolled back")
	l.expect(t, "tree lab", 0, `reverted to the previous revision at \d{4}-`)
	l.expect(t, "secret set lab/db=new --wait --stable-for 0s", 0, "unchanged")
}
