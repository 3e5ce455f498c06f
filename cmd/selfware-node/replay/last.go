package replay

import (
	"path/filepath"

	"github.com/selfware/selfware/fsm"
)

// LastState returns the state after the last entry in the log of a stopped node. It works even if the
// node's settings are damaged.
func LastState(dir string) (*fsm.Machine, error) {
	m := fsm.New()
	return m, readLog(Config{Log: filepath.Join(dir, "raft", "raft.db")}, m, func(index uint64, data []byte) error {
		_, err := m.Apply(index, data)
		return err
	})
}
