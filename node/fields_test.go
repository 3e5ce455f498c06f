package node

import (
	"errors"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/cluster/mux"
)

// TestErrorsNameFields: a program has no flags. What Start refuses it names by the fields of
// Embed, and it is the same error otherwise.
func TestErrorsNameFields(t *testing.T) {
	token := mux.Token{ClusterID: "c-1", Key: mux.NewKey()}.Encode()
	for want, e := range map[string]Embed{
		"give Options.Bind with an address of this machine": {Dir: t.TempDir(), Options: Options{Bind: "127.0.0.1"}, Join: "10.0.0.1", Token: token},
		"choose another with Options.Name":                  {Dir: t.TempDir(), Options: Options{Name: "a b"}},
		"has no such address; give another Options.Bind":    {Dir: t.TempDir(), Options: Options{Bind: "192.0.2.1"}},
	} {
		n, err := Start(t.Context(), e)
		if err == nil {
			n.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "--") {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	if err := withFieldNames(syscall.EADDRINUSE); !errors.Is(err, syscall.EADDRINUSE) || withFieldNames(nil) != nil {
		t.Errorf("got %v", err)
	}
}
