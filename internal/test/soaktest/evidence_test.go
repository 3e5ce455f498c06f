package soaktest

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// createEvidenceDir creates the folder for the files that help to find a leak. The folder outlasts the test.
func (s *soak) createEvidenceDir() {
	var err error
	s.evidenceDir, err = os.MkdirTemp("", "selfware-growth-")
	s.check(err)
	s.t.Logf("the samples and the logs of the nodes are in %s", s.evidenceDir)
	s.appendEvidence("samples.tsv", "second\tthird\tnode\tfigure\tvalue\n")
}

func (s *soak) appendEvidence(name, text string) {
	file, err := os.OpenFile(filepath.Join(s.evidenceDir, name), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	s.check(err)
	defer file.Close()
	_, err = file.WriteString(text)
	s.check(err)
}

// saveSample writes a sample at once, so that an interrupted run leaves its samples too.
func (s *soak) saveSample(n *node, third int, figures map[string]float64) {
	var rows strings.Builder
	second := time.Since(s.began).Seconds()
	for _, name := range slices.Sorted(maps.Keys(figures)) {
		fmt.Fprintf(&rows, "%.0f\t%d\t%s\t%s\t%.0f\n", second, third+1, n.Name, name, figures[name])
	}
	s.appendEvidence("samples.tsv", rows.String())
}

// saveInventory lists what a node holds at the end of a third. The difference between two thirds shows what leaks.
func (s *soak) saveInventory(n *node, third int) {
	prefix := fmt.Sprintf("%s-third%d-", n.Name, third+1)
	details, err := n.client.Details(s.t.Context(), n.Name, false)
	s.check(err)
	s.appendEvidence(prefix+"goroutines.txt", details.Goroutines)
	s.appendEvidence(prefix+"metrics.txt", details.Metrics)

	var files, descriptors strings.Builder
	for _, root := range []string{n.Dir, n.Dir + ".store"} {
		s.walk(root, func(path string, info fs.FileInfo) {
			fmt.Fprintf(&files, "%s/%s\t%.0f KiB\n", filepath.Base(root), path, diskKiB(info))
		})
	}
	s.appendEvidence(prefix+"files.txt", files.String())
	for _, role := range slices.Sorted(maps.Keys(n.pids)) {
		links, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", n.pids[role])) // the pattern is valid
		for _, link := range links {
			if target, err := os.Readlink(link); err == nil { // the descriptor may have been closed
				fmt.Fprintf(&descriptors, "%s\t%s\n", role, target)
			}
		}
	}
	s.appendEvidence(prefix+"descriptors.txt", descriptors.String())
}
