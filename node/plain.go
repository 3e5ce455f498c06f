package node

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/cluster"
)

// noTLSFile marks the data dir of a node that runs without TLS and keys.
const noTLSFile = "benchmark-without-tls"

// WithoutTLS makes the node in a new data dir communicate without encryption, so that a benchmark can
// measure the cost of TLS. Such a node runs only on a loopback address, and no cluster with keys talks
// to it.
func WithoutTLS(dir string) error { return writeFileAtomic(filepath.Join(dir, noTLSFile), nil, 0o600) }

// configureTLS sets the keys for the cluster port in c, unless the data dir is marked by WithoutTLS.
func (n *Node) configureTLS(c *cluster.Config) error {
	mark := filepath.Join(n.dir, noTLSFile)
	if _, err := os.Stat(mark); err != nil {
		c.TLS, c.Keys = &n.tls, n.keys
	} else if !n.settings.isLoopbackOnly() {
		return fmt.Errorf("cannot run without TLS where other machines can reach the node: remove %s", mark)
	}
	return nil
}
