package tree

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree/message"
)

// MaxAfter is the maximum number of paths that one tree can come after.
const MaxAfter = 64

// Dependency is the state of a path in another tree. A change of Begun means that the path has
// restarted. A worker restarts with each new life, and a supervisor or a tree when it starts as a whole.
type Dependency struct {
	Path string `json:"path"`
	// Begun is the batch in which the path last started, or 0 if there is no such path.
	Begun Epoch `json:"begun,omitempty"`
	// Alone counts the restarts of a worker's life that its node made while it was disconnected.
	Alone int `json:"alone,omitempty"`
	// Failed says that the path has ended for good although it should run.
	Failed bool `json:"failed,omitempty"`
	// Up: every child at and below the path runs or has finished. Temporary children may have
	// failed.
	Up bool `json:"up,omitempty"`
}

// Depend gives a tree the state of the paths that it comes after. No child of the tree starts until the
// tree has the state of all these paths and all are up. When one of them restarts or fails, the whole
// tree stops and starts again.
type Depend struct {
	On []Dependency `json:"on"`
}

// Follow tells a tree which of its paths other trees come after. When such a path restarts, its
// children neither stop nor start until Clear is the batch of that restart.
type Follow struct {
	Paths []Followed `json:"paths,omitempty"`
}

// Followed is a path that other trees come after. Clear is the last batch in which the path started and
// for which all trees that come after it have stopped.
type Followed struct {
	Path  string `json:"path"`
	Clear Epoch  `json:"clear,omitempty"`
}

func (Depend) isInput() {}
func (Follow) isInput() {}

// validateAfter checks the syntax of the paths that a tree comes after. Only the cluster knows whether
// these paths exist, and whether they form a cycle.
func validateAfter(name string, paths []string) error {
	if len(paths) > MaxAfter {
		return specError("spec.after.many", text(name), numberText(len(paths)), numberText(MaxAfter))
	}
	for i, path := range paths {
		for part := range strings.SplitSeq(path, "/") {
			if err := validateID(part); err != nil {
				return specError("spec.after.path", text(name), plainText(path), message.Of(err))
			}
		}
		switch {
		case TreeName(path) == name:
			return specError("spec.after.self", text(name), plainText(path))
		case slices.Contains(paths[:i], path):
			return specError("spec.after.twice", text(name), plainText(path))
		}
	}
	return nil
}
