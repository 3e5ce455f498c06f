package node

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/cluster/mux"
)

// PortKeys returns the keys that the node in dir uses for its cluster port, as far as it has any.
// PortKeys writes nothing, so the node may be running.
func PortKeys(dir string) (*mux.TLS, error) {
	port := new(mux.TLS)
	if _, err := os.Stat(filepath.Join(dir, nodeKeyFile)); errors.Is(err, fs.ErrNotExist) {
		return port, nil
	}
	_, err := openKeyring(dir, mux.Token{}, port, slog.New(slog.DiscardHandler))
	return port, err
}
