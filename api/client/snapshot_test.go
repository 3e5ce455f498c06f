package client_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
)

// TestUnusableSnapshotIsRefusedAtOnce checks that a snapshot is not read into memory if its size or its first bytes rule it out.
func TestUnusableSnapshotIsRefusedAtOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "large")
	if err := errors.Join(os.WriteFile(path, apitype.SealSnapshot(nil), 0o600), os.Truncate(path, apitype.MaxSnapshot+1)); err != nil {
		t.Fatal(err)
	}
	open := func() *os.File {
		f, err := os.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		return f
	}
	cl, err := client.New(client.Config{Socket: filepath.Join(t.TempDir(), "no-node")})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	large := make([]byte, apitype.MaxSnapshot+1)
	restore := func(r io.Reader) func() (apitype.Done, error) {
		return func() (apitype.Done, error) { return cl.RestoreSnapshot(t.Context(), r) }
	}
	for name, test := range map[string]struct {
		call func() (apitype.Done, error)
		code string
	}{
		"file":              {restore(open()), apitype.CodeTooLarge},
		"memory":            {restore(bytes.NewReader(large)), apitype.CodeTooLarge},
		"compressed stream": {restore(io.MultiReader(strings.NewReader("\x1f\x8b\x08"), open())), apitype.CodeBadRequest},
		"with secrets": {
			func() (apitype.Done, error) {
				return cl.RestoreWithSecrets(t.Context(), apitype.Restore{Snapshot: large})
			}, apitype.CodeTooLarge,
		},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := test.call()
		runtime.ReadMemStats(&after)
		if p, ok := errors.AsType[*apitype.Problem](err); !ok || p.Code != test.code {
			t.Errorf("%s: got %v, want the code %s", name, err, test.code)
		}
		if took := after.TotalAlloc - before.TotalAlloc; took > apitype.MaxSnapshot/16 {
			t.Errorf("%s: the refusal took %d MiB", name, took>>20)
		}
	}
}
