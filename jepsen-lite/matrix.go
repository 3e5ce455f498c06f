package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/jepsen-lite/check"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/nemesis"
	"github.com/selfware/selfware/jepsen-lite/workload"
)

// The files that a matrix writes. They have the same content, for programs and for people.
const (
	fileMatrix = "matrix.json"
	fileTable  = "matrix.md"
)

// maxCellOverhead limits the time that a cell takes besides its faults: up to 90 s to start, as long
// again for a recovery that fails, and the time to read the disks.
const maxCellOverhead = 4 * time.Minute

// matrix holds the options of the matrix command.
type matrix struct {
	workloads, nemeses       []string
	allNemeses               bool // --nemesis all: skip nemeses that do not suit a workload
	length, limit            time.Duration
	seed                     uint64
	backend, profile, binary string
	dir                      string
}

// cell is one run of the matrix, with its result.
type cell struct {
	Workload string        `json:"workload"`
	Nemesis  string        `json:"nemesis"`
	Seed     uint64        `json:"seed"`
	Valid    bool          `json:"valid"`
	Error    string        `json:"error,omitempty"` // why it could not be tested
	Took     time.Duration `json:"took"`
	Faults   int64         `json:"faults"`
	// NotValid are the checkers that found something.
	NotValid []string `json:"not_valid,omitempty"`
	// Recovery is the downtime of permanent children, by fault.
	Recovery []check.Recovery `json:"recovery"`
	// Overlap is the longest time for which two lives of an exclusive child ran, and Thaw is the longest
	// such time that a freeze excuses. Both are -1 if the workload has no exclusive child.
	Overlap time.Duration `json:"overlap"`
	Thaw    time.Duration `json:"thaw"`
}

// matrixCommand runs every workload that is asked for under every nemesis, and
// writes the table of verdicts.
func matrixCommand(ctx context.Context, args []string) (bool, error) {
	m, err := parseMatrix(args)
	if err != nil {
		return false, err
	}
	if err := os.MkdirAll(m.dir, 0o755); err != nil {
		return false, fmt.Errorf("cannot put anything into %s: %w", m.dir, err)
	}
	if m.binary == "" {
		m.binary = filepath.Join(m.dir, "selfware-node")
		if err := lab.Build(ctx, m.binary, ""); err != nil {
			return false, err
		}
	}
	cells := m.listCells()
	if err := m.markUntestableCells(os.Stderr, cells); err != nil {
		return false, err
	}
	fmt.Fprintf(os.Stderr, "%d cells, each about %v\n", len(cells), m.length+30*time.Second)
	end := time.Now().Add(m.limit)
	for i := range cells {
		switch c := &cells[i]; {
		case c.Error != "": // marked as untestable before
		case m.limit > 0 && time.Now().After(end):
			c.Error = "not run: the time is over"
		default:
			m.runCell(ctx, c)
		}
		if ctx.Err() != nil {
			return false, ctx.Err()
		}
		// Save the results so far, in case the matrix is interrupted.
		if err := writeMatrixFiles(m.dir, cells[:i+1]); err != nil {
			return false, err
		}
	}
	return printMatrixVerdict(os.Stdout, cells)
}

// parseMatrix parses the flags. It validates every cell now, so that none fails on its options hours
// later.
func parseMatrix(args []string) (m matrix, err error) {
	flags := flag.NewFlagSet("jepsen-lite matrix", flag.ContinueOnError)
	works := flags.String("workload", "exclusive", "`NAMES` of workloads, with commas between; all are all")
	only := flags.String("nemesis", "all", "`NAMES` of faults, as of run; all are all that can be done here, except loads")
	flags.DurationVar(&m.length, "time", 20*time.Second, "how long faults may come in each cell")
	flags.DurationVar(&m.limit, "limit", 0, "begin no cell later than this (default: none)")
	flags.Uint64Var(&m.seed, "seed", 1, "seed of the first cell; each next one has the next")
	flags.StringVar(&m.backend, "backend", "netns", "netns, loopback or compose")
	flags.StringVar(&m.profile, "profile", "lan", "profile of the nodes")
	flags.StringVar(&m.binary, "binary", "", "`PATH` of the selfware-node to test (default: it is built; for clock-* always, from the module one stands in)")
	flags.StringVar(&m.dir, "dir", "", "`FOLDER` for what is found, a folder per cell")
	switch err := flags.Parse(args); {
	case err != nil:
		return m, err
	case flags.NArg() > 0:
		return m, fmt.Errorf("%q is no flag", flags.Arg(0))
	case m.dir == "":
		return m, errors.New("say with --dir where to put what is found")
	}
	m.workloads = strings.Split(*works, ",")
	if *works == "all" {
		m.workloads = workloadNames()
	}
	m.nemeses = strings.Split(*only, ",")
	m.allNemeses = *only == "all"
	if m.allNemeses {
		if m.nemeses, err = supportedNemeses(m.backend); err != nil {
			return m, err
		}
	}
	for _, c := range m.listCells() {
		if _, err := parseRunOptions(m.cellArgs(c)); err != nil {
			return m, err
		}
	}
	return m, nil
}

// listCells returns all cells in the order in which they run.
func (m matrix) listCells() (all []cell) {
	for _, work := range m.workloads {
		for _, name := range m.nemeses {
			w, _ := workload.Find(work)
			lacksChild := needsPorts(name) && !w.HasPorts() || hangsChild(name) && !hasWatchedChildren(w)
			if m.allNemeses && (lacksChild || losesVolumes(name) && w.HasVolumes()) {
				continue
			}
			all = append(all, cell{Workload: work, Nemesis: name, Seed: m.seed + uint64(len(all)), Overlap: -1, Thaw: -1})
		}
	}
	return all
}

// markUntestableCells sets the error of the cells that cannot be tested here, and prints them before
// hours are spent on the others.
func (m matrix) markUntestableCells(w io.Writer, cells []cell) error {
	for i := range cells {
		c := &cells[i]
		o, err := parseRunOptions(m.cellArgs(*c))
		if err != nil {
			return err
		}
		if err := o.checkClockBuildPossible(); err != nil {
			c.Error = err.Error()
			fmt.Fprintf(w, "%s under %s will not be tested: %v\n", c.Workload, c.Nemesis, err)
		}
	}
	return nil
}

// cellArgs returns the flags for the run of a cell.
func (m matrix) cellArgs(c cell) []string {
	return []string{
		"--workload", c.Workload, "--nemesis", c.Nemesis, "--time", m.length.String(), "--seed", fmt.Sprint(c.Seed),
		"--backend", m.backend, "--profile", m.profile, "--binary", m.binary, "--dir", filepath.Join(m.dir, c.Workload+"-"+c.Nemesis),
	}
}

// runCell runs c and stores its result in it.
func (m matrix) runCell(ctx context.Context, c *cell) {
	ctx, cancel := context.WithTimeout(ctx, m.length+maxCellOverhead)
	defer cancel()
	began := time.Now()
	_, err := runCommand(ctx, m.cellArgs(*c))
	c.Took, c.Error = time.Since(began).Round(time.Second), ""
	var r results
	if err == nil {
		r, err = history.LoadOne[results](filepath.Join(m.dir, c.Workload+"-"+c.Nemesis), fileResults)
	}
	if err != nil {
		c.Error = strings.ReplaceAll(err.Error(), "\n", "; ")
		return
	}
	c.setResults(r)
}

// setResults copies the figures that the matrix shows from a run's results.
func (c *cell) setResults(r results) {
	c.Valid, c.Recovery = r.Valid, r.Recovery
	for _, v := range r.Checkers {
		switch v.Checker {
		case "evidence":
			c.Faults = v.Get("faults")
		case "overlap":
			c.Overlap = time.Duration(v.Get("longest overlap, µs")) * time.Microsecond
			c.Thaw = time.Duration(v.Get("longest after a freeze, µs")) * time.Microsecond
		}
		if !v.Valid {
			c.NotValid = append(c.NotValid, v.Checker)
		}
	}
}

// supportedNemeses returns the names of the nemeses that a back-end supports on this machine. It leaves out
// the loads, which suit only some workloads.
func supportedNemeses(backend string) ([]string, error) {
	dir, err := os.MkdirTemp("", "jepsen-lite-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	cannotHang := lab.HungDisks()
	if cannotHang != nil {
		fmt.Fprintln(os.Stderr, "hung-disk is skipped:", cannotHang)
	}
	l, err := lab.New(lab.Config{Backend: backend, Dir: dir, Clocks: true, PowerCuts: true, HungDisks: cannotHang == nil})
	if err != nil {
		return nil, err
	}
	defer l.Close()
	var names []string
	for _, n := range nemesis.List() {
		if l.Can().Has(n.Needs()) && !nemesis.IsLoad(n.Name()) {
			names = append(names, n.Name())
		}
	}
	return names, nil
}

// writeMatrixFiles writes the cells as JSON and as a Markdown table.
func writeMatrixFiles(dir string, cells []cell) error {
	if err := history.Save(dir, fileMatrix, cells); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, fileTable), []byte(formatTable(cells)), 0o644); err != nil {
		return fmt.Errorf("cannot write the table: %w", err)
	}
	return nil
}

// printMatrixVerdict prints the table. The matrix is valid if every cell is valid. A cell that could not
// be tested is an error, which outranks an invalid cell.
func printMatrixVerdict(w io.Writer, cells []cell) (valid bool, err error) {
	fmt.Fprint(w, "\n", formatTable(cells))
	valid = true
	for _, c := range cells {
		if c.Error != "" {
			err = errors.Join(err, fmt.Errorf("cannot test %s under %s: %s", c.Workload, c.Nemesis, c.Error))
		}
		valid = valid && c.Valid
	}
	return valid, err
}

// formatTable returns the cells as a Markdown table.
func formatTable(cells []cell) string {
	var b strings.Builder
	b.WriteString("| workload | nemesis | verdict | faults | exclusive: median away, longest | others: median away, longest | overlap | after a thaw | not valid |\n" +
		"|---|---|---|---|---|---|---|---|---|\n")
	for _, c := range cells {
		b.WriteString(c.formatRow())
	}
	return b.String()
}

func (c cell) formatRow() string {
	word, why := "valid", strings.Join(c.NotValid, " ")
	switch {
	case c.Error != "":
		word, why = "not tested", strings.ReplaceAll(c.Error, "|", "/")
	case !c.Valid:
		word = "**not valid**"
	}
	return fmt.Sprintf("| %s | %s | %s | %d | %s | %s | %s | %s | %s |\n", c.Workload, c.Nemesis, word, c.Faults,
		formatWorstDowntime(c.Recovery, true), formatWorstDowntime(c.Recovery, false), formatOverlap(c.Overlap), formatOverlap(c.Thaw), why)
}

// formatWorstDowntime returns the median and longest downtime of the exclusive or the other children,
// under the worst fault of a cell.
func formatWorstDowntime(all []check.Recovery, exclusive bool) string {
	of := slices.DeleteFunc(slices.Clone(all), func(r check.Recovery) bool { return r.Exclusive != exclusive })
	if len(of) == 0 {
		return "-"
	}
	worst := slices.MaxFunc(of, func(a, b check.Recovery) int { return int(a.Max - b.Max) })
	return fmt.Sprintf("%v, %v", worst.Median.Round(10*time.Millisecond), worst.Max.Round(10*time.Millisecond))
}

// formatOverlap returns "-" for a negative d, which means that no overlap was measured.
func formatOverlap(d time.Duration) string {
	if d < 0 {
		return "-"
	}
	return d.String()
}
