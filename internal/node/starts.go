package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/base/lineage"
)

// recordStart saves the number and the id of this start, before any other node learns of it.
func (n *Node) recordStart(dir string) error {
	before, err := readLineage(dir)
	if err != nil {
		return err
	}
	n.lineage = before.Next(n.boot.seq, n.self.Boot)
	if err := writeLineage(dir, n.lineage); err != nil {
		return err
	}
	return n.boot.write(dir)
}

// onAccepted records that the cluster has accepted this start, before the agent gets its orders. From
// then on no command may prepare the data dir again. onAccepted also drops the earlier starts from the
// lineage. If that fails, the list only stays longer than necessary.
func (n *Node) onAccepted(dir string, fatal func(error)) {
	n.accepted.Store(true)
	n.clearRemoval()
	if n.boot.notJoined {
		n.boot.notJoined = false
		if err := n.boot.write(dir); err != nil {
			fatal(err)
			return
		}
	}
	if err := writeLineage(dir, lineage.Lineage{}.Next(n.self.BootSeq, n.self.Boot)); err != nil {
		n.log.Warn("the list of this node's starts stays long", "why", err)
	}
}

func readLineage(dir string) (l lineage.Lineage, err error) {
	path := filepath.Join(dir, "starts")
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return l, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &l)
	}
	if err != nil {
		return l, fmt.Errorf("cannot read the starts of this node in %s: %w", path, err)
	}
	return l, nil
}

func writeLineage(dir string, l lineage.Lineage) error {
	data, err := json.Marshal(l)
	if err != nil {
		return err
	}
	return writeFileAtomic(filepath.Join(dir, "starts"), append(data, '\n'), 0o600)
}
