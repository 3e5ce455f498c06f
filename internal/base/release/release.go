package release

import "fmt"

const (
	// Level is the newest level that this build knows.
	Level = 9
	// PreviousLevel is the level of the previous release, which is the only other release that this build runs beside.
	PreviousLevel = Level - 1
)

// Name returns the release that introduced a level, such as "0.8" for level 7. Version 0.1 reports no level, and version
// 0.2 does not report it everywhere, so level 0 stands for both.
func Name(level int) string {
	if level == 0 {
		return "0.1 or 0.2"
	}
	return fmt.Sprintf("0.%d", level+1)
}

// TooOldError says that a node runs a release before the previous one.
type TooOldError struct {
	Who   string // such as "node n2"
	Level int    // the newest level that it knows
}

func (e *TooOldError) Error() string {
	previous, this := Name(PreviousLevel), Name(Level)
	return fmt.Sprintf("%s runs version %s, and version %s works only with version %s or later. First upgrade all nodes with the commands "+
		"of version %s, ending with `selfware-node upgrade --finish`. Or stop all nodes, and start them with version %s",
		e.Who, Name(e.Level), this, previous, previous, this)
}

// UnfinishedError says that a running cluster has not reached PreviousLevel, so it may still have nodes that are too old.
type UnfinishedError struct {
	Level int // of the cluster
}

func (e *UnfinishedError) Error() string {
	previous, this := Name(PreviousLevel), Name(Level)
	return fmt.Sprintf("the cluster is at level %d (version 0.%d), and version %s needs a finished upgrade to version %s. "+
		"When all nodes run version %s, run `selfware-node upgrade --finish`. Or stop all nodes, and start them with version %s",
		e.Level, e.Level+1, this, previous, previous, this)
}
