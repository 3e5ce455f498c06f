package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/node"
)

func TestImportPinsToTheNodeOfThisMachine(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if _, err := node.Init(filepath.Join(dir, "d"), node.Options{Name: "not-the-host", Bind: "127.0.0.1"}); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"--data d import -":           "nodes: [not-the-host]",
		"--data d import --node n7 -": "nodes: [n7]",
		"--data none import -":        "import again with --node NAME",
	} {
		r := runBinary(t, dir, "[Service]\nExecStart=/bin/app\n", strings.Fields(line)...)
		if !strings.Contains(r.out+r.err, want) {
			t.Errorf("%s: got %+v, want %q", line, r, want)
		}
	}
}
