package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/selfware/selfware/fsm"
)

// holdFile contains the level that the cluster must not reach yet.
const holdFile = "hold-level"

// HoldLevel makes the next version that runs in dir keep the cluster below that version's newest level,
// until an operator finishes the upgrade. undo puts back the hold that the node had before, if any.
func HoldLevel(dir string) (undo func() error, err error) {
	path := filepath.Join(dir, holdFile)
	undo = func() error { return os.Remove(path) }
	if before, err := os.ReadFile(path); err == nil {
		undo = func() error { return writeFileAtomic(path, before, 0o600) }
	}
	return undo, writeFileAtomic(path, nil, 0o600)
}

// readHeldLevel returns the level that this node keeps the cluster from reaching, or 0 if there is no
// hold. If the file is empty, it writes the newest level of this version into the file, so that the hold
// does not apply to the next upgrade as well.
func readHeldLevel(dir string) (int, error) {
	path := filepath.Join(dir, holdFile)
	data, err := os.ReadFile(path)
	switch text := strings.TrimSpace(string(data)); {
	case errors.Is(err, fs.ErrNotExist):
		return 0, nil
	case err != nil:
		return 0, fmt.Errorf("cannot tell whether the level is held: %w", err)
	case text == "":
		return fsm.MaxLevel, writeFileAtomic(path, fmt.Appendln(nil, fsm.MaxLevel), 0o600)
	default:
		level, err := strconv.Atoi(text)
		if err != nil {
			err = fmt.Errorf("cannot read %s: %q is not a level; remove the file, or write %d into it", path, text, fsm.MaxLevel)
		}
		return level, err
	}
}
