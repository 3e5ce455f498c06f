package node

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/cluster"
)

// plainFile marks the data dir of a node that does without TLS and keys.
const plainFile = "benchmark-without-tls"

// WithoutTLS has the node of a new data dir speak in clear, so that a benchmark can tell what TLS costs. Such
// a node runs only on a loopback address, and no cluster with keys talks to it.
func WithoutTLS(dir string) error { return writeFile(filepath.Join(dir, plainFile), nil, 0o600) }

// encrypt gives the cluster port its keys.
func (n *Node) encrypt(c *cluster.Config) error {
	mark := filepath.Join(n.dir, plainFile)
	if _, err := os.Stat(mark); err != nil {
		c.TLS, c.Keys = &n.tls, n.keys
	} else if !n.settings.alone() {
		return fmt.Errorf("cannot run without TLS where other machines can reach the node: remove %s", mark)
	}
	return nil
}
