package node

import (
	"testing"

	"github.com/selfware/selfware/cluster"
)

func TestClearTextOnlyOnLoopback(t *testing.T) {
	for _, bind := range []string{"127.0.0.1", "0.0.0.0"} {
		n := &Node{dir: t.TempDir(), settings: Settings{Bind: bind}}
		var usual, marked cluster.Config
		if err := n.configureTLS(&usual); err != nil || usual.TLS == nil {
			t.Errorf("%s does not encrypt: %v", bind, err)
		}
		if err := WithoutTLS(n.dir); err != nil {
			t.Fatal(err)
		}
		if err := n.configureTLS(&marked); (err == nil) != (bind == "127.0.0.1") || marked.TLS != nil {
			t.Errorf("%s: %v", bind, err)
		}
	}
}
