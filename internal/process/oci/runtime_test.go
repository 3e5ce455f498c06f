package oci

import (
	"os"
	"path/filepath"
	"testing"
)

func TestExecUsesTheRuntimeThatStartedTheContainer(t *testing.T) {
	programs := writeFolder(t, map[string]string{"runc": "", "crun": ""})
	if err := os.Chmod(filepath.Join(programs, "runc"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", programs)
	place := Place{Memory: writeFolder(t, map[string]string{"01/state/01/state.json": "", "02/state/02/status": ""})}
	for id, want := range map[string]string{"01": "runc", "02": "crun"} {
		args := place.NewBundle(id).ExecArgs(filepath.Join(programs, "crun"), place.Bundle(id, ""), new(Process))
		if args[0] != filepath.Join(programs, want) {
			t.Errorf("a container of %s is entered with %s", want, args[0])
		}
	}
}
