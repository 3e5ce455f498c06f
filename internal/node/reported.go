package node

import (
	"context"
	"os"
	"path/filepath"
	"strings"
)

// The file run/reported lists the starts of this node whose agent ended with no unreported restart, one
// id on each line. The cluster reserves no restarts for them (link.Hello.Reported).
//
// What a line says stays true for ever, so an old or copied file does no harm. If a line is lost, the
// cluster reserves restarts as it does after a crash. So the file is not synced, and errors are not
// fatal.

// maxReported is how many starts the file keeps. The leader looks for the last start that it has
// accepted, and later ones may have ended before they reached a leader.
const maxReported = 64

func reportedPath(dir string) string { return filepath.Join(dir, "run", "reported") }

// readReportedStarts returns the newest starts in the file, oldest first.
func readReportedStarts(dir string) []string {
	data, _ := os.ReadFile(reportedPath(dir)) // the file does not exist before the first clean exit
	return keepNewestStarts(strings.Fields(string(data)))
}

func keepNewestStarts(boots []string) []string { return boots[max(0, len(boots)-maxReported):] }

// addReportedStart adds a start to the file.
func addReportedStart(dir, boot string) error {
	path := reportedPath(dir)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	boots := keepNewestStarts(append(readReportedStarts(dir), boot))
	return os.WriteFile(path, []byte(strings.Join(boots, "\n")+"\n"), 0o600)
}

// runAgent runs the agent, and then records this start if the agent has reported all its restarts.
func (n *Node) runAgent(ctx context.Context) error {
	err := n.agent.Run(ctx)
	if n.runner != nil {
		n.runner.Exiting()
	}
	if !n.agent.AllReported() {
		return err
	}
	if err := addReportedStart(n.dir, n.self.Boot); err != nil {
		n.log.Warn("cannot record that all restarts are reported; the cluster may reserve some for one max_seconds", "why", err)
	}
	return err
}
