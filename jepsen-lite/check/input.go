package check

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// Input is a whole run.
type Input struct {
	Run       history.Run
	Ops       []history.Op
	Faults    []history.Fault
	Beats     []history.Beat
	Attempts  []history.Attempt
	Stored    []history.Stored
	Seen      []history.Seen
	Samples   []history.Sample
	Probes    []history.Probe
	Exchanges []history.Exchange
	Log       history.Log
	// Lines are the lines in the nodes' logs that a healthy node never writes.
	Lines []Line
	// Leaders are the elections that nodes logged as won.
	Leaders []Leader
	// Read is the total number of lines in the nodes' logs.
	Read int
}

// Line is one line of a node's log.
type Line struct{ Node, Text string }

// Leader is a node that led a term.
type Leader struct {
	Node string
	Term uint64
}

// Load reads a run from its folder.
func Load(dir string) (*Input, error) {
	in := &Input{}
	var errs [12]error
	in.Run, errs[0] = history.LoadOne[history.Run](dir, history.FileRun)
	in.Ops, errs[1] = history.Load[history.Op](dir, history.FileOps)
	in.Faults, errs[2] = history.Load[history.Fault](dir, history.FileFaults)
	in.Beats, errs[3] = history.Load[history.Beat](dir, history.FileBeats)
	in.Attempts, errs[4] = history.Load[history.Attempt](dir, history.FileAttempts)
	in.Seen, errs[5] = history.Load[history.Seen](dir, history.FileSeen)
	in.Samples, errs[6] = history.Load[history.Sample](dir, history.FileResources)
	in.Log, errs[7] = history.LoadOne[history.Log](dir, history.FileLog)
	in.Probes, errs[8] = history.Load[history.Probe](dir, history.FileProbes)
	in.Exchanges, errs[9] = history.Load[history.Exchange](dir, history.FileExchanges)
	in.Stored, errs[10] = history.Load[history.Stored](dir, history.FileStored)
	errs[11] = in.readLogs(dir)
	return in, errors.Join(errs[:]...)
}

var (
	alarmingLinePattern = regexp.MustCompile(`(?i)^panic:|panic: runtime|DATA RACE|^fatal error:|assert|diverge|SIGSEGV`)
	electionWonPattern  = regexp.MustCompile(`msg="election won".*\bterm=(\d+)`)
)

func (in *Input) readLogs(dir string) error {
	nodes := in.Run.Nodes
	if _, err := os.Stat(filepath.Join(dir, "copy.log")); err == nil {
		nodes = append(slices.Clone(nodes), "copy") // the copy of a node that the nemesis "clone" started
	}
	for _, node := range nodes {
		f, err := os.Open(filepath.Join(dir, node+".log"))
		if err != nil {
			return fmt.Errorf("cannot read the log of %s: %w", node, err)
		}
		lines := bufio.NewScanner(f)
		lines.Buffer(nil, 4<<20)
		for lines.Scan() {
			in.scanLogLine(node, lines.Text())
		}
		err = errors.Join(lines.Err(), f.Close())
		if err != nil {
			return fmt.Errorf("cannot read the log of %s: %w", node, err)
		}
	}
	return nil
}

func (in *Input) scanLogLine(node, text string) {
	in.Read++
	if alarmingLinePattern.MatchString(text) {
		in.Lines = append(in.Lines, Line{node, text})
	}
	if m := electionWonPattern.FindStringSubmatch(text); m != nil {
		term, _ := strconv.ParseUint(m[1], 10, 64) // digits, by the pattern
		in.Leaders = append(in.Leaders, Leader{node, term})
	}
}
