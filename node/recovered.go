package node

import (
	"errors"
	"path/filepath"

	"github.com/selfware/selfware/cluster/mux"
)

// Recovered writes a new cluster id into dir, before a forced recovery. The nodes that are left behind
// then cannot talk to the recovered cluster. The node must not be running.
func Recovered(dir string) error {
	s, err := Load(dir)
	if err != nil {
		return err
	}
	t, err := readToken(dir)
	if err != nil {
		return err
	}
	s.ClusterID = mux.RecoveredID(s.ClusterID)
	t.ClusterID = s.ClusterID
	// If only one of the files is written, the node does not start, and recover can be repeated.
	return errors.Join(writeFileAtomic(filepath.Join(dir, "token"), []byte(t.Encode()+"\n"), 0o600), s.write(dir))
}
