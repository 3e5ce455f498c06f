package main

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// lab has the test binaries, with all mutants in each, and knows which tests reach which.
type lab struct {
	dir     string
	folders []string       // of the packages that are mutated
	reach   map[int][]test // by mutant
	catches catches
}

// test is one of a package, and what it costs in processor time.
type test struct {
	folder string
	name   string // as -test.run takes it
	cost   time.Duration
}

// Properties draw always the same cases, and fewer than in "make test": nearly all mutants
// that they catch they catch at once, and what survives has to go through all of them.
const (
	rapidSeed   = "9"
	rapidChecks = "25"
)

// fate is what became of a mutant.
type fate string

const (
	failed    fate = "failed a test"
	panicked  fate = "panicked"
	hung      fate = "hung"
	survived  fate = "survived"
	unreached fate = "not reached by any test"
)

func (f fate) caught() bool { return f == failed || f == panicked || f == hung }

// newLab builds the tests of the packages in some folders, on an overlay, and copies their
// files, which may be worked on meanwhile.
func newLab(folders []string, dir, overlay string) (*lab, error) {
	l := &lab{dir: dir, folders: folders, reach: make(map[int][]test)}
	for _, folder := range folders {
		if err := os.Mkdir(l.home(folder), 0o755); err != nil {
			return nil, err
		}
		cmd := exec.Command("go", "test", "-c", "-overlay", overlay, "-o", l.binary(folder), "./"+filepath.ToSlash(folder))
		if out, err := cmd.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("cannot build %s with its mutants: %w\n%s", folder, err, out)
		}
		if _, err := os.Stat(filepath.Join(folder, "testdata")); err != nil {
			continue
		}
		if err := os.CopyFS(filepath.Join(l.home(folder), "testdata"), os.DirFS(filepath.Join(folder, "testdata"))); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// home is where the tests of a folder run.
func (l *lab) home(folder string) string { return filepath.Join(l.dir, filepath.Base(folder)) }

func (l *lab) binary(folder string) string { return filepath.Join(l.home(folder), "mutants.test") }

// list names the tests of the core; each script of the specification is one.
func (l *lab) list(folder string) ([]test, error) {
	files, err := filepath.Glob(filepath.Join(folder, "*_test.go"))
	if err != nil {
		return nil, err
	}
	var tests []test
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, d := range file.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && strings.HasPrefix(fn.Name.Name, "Test") && !slices.Contains(apart, fn.Name.Name) {
				tests = append(tests, test{folder: folder, name: testPattern(fn.Name.Name)})
			}
		}
	}
	scripts, err := filepath.Glob(filepath.Join(l.home(folder), "testdata", "*.txt"))
	for _, s := range scripts {
		tests = append(tests, test{folder: folder, name: scriptPattern(filepath.Base(s))})
	}
	return tests, err
}

// apart are no tests of their own: what runs the others, the scripts, which run one by one,
// and a long one that judges the cases that are drawn, and not the core.
var apart = []string{"TestMain", "TestScripts", "TestSignificantIsDrawn"}

// survey runs each test without a mutant and notes whom it reaches. One that fails says
// nothing of mutants: it is left out, and told of.
func (l *lab) survey(workers int) error {
	var tests []test
	for _, folder := range l.folders {
		some, err := l.list(folder)
		if err != nil {
			return err
		}
		tests = append(tests, some...)
	}
	reached, errs := make([][]int, len(tests)), make([]error, len(tests))
	each(workers, len(tests), func(i int) {
		t, file := &tests[i], filepath.Join(l.dir, fmt.Sprint("reached", i))
		result := l.run(t.folder, t.name, -1, 10*time.Minute, "SELFWARE_REACHED="+file)
		t.cost = result.cost
		if result.fate.caught() {
			fmt.Printf("%s of %s is left out: it %s without any mutant\n", t.name, t.folder, result.fate)
			return
		}
		reached[i], errs[i] = numbers(file)
	})
	for i, t := range tests {
		for _, id := range reached[i] {
			l.reach[id] = append(l.reach[id], t)
		}
	}
	return errors.Join(errs...)
}

func numbers(file string) (list []int, err error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	for word := range strings.FieldsSeq(string(text)) {
		n, err := strconv.Atoi(word)
		if err != nil {
			return nil, err
		}
		list = append(list, n)
	}
	return list, err
}

// tryMutant runs the tests that reach a mutant until one fails, and returns its fate.
func (l *lab) tryMutant(m *mutant) fate {
	if len(l.reach[m.id]) == 0 {
		return unreached
	}
	for _, batch := range batches(l.catches.sortTests(m, l.reach[m.id])) {
		for _, folder := range l.folders {
			var names []string
			var cost time.Duration
			for _, t := range batch {
				if t.folder == folder {
					names, cost = append(names, t.name), cost+t.cost
				}
			}
			if len(names) == 0 {
				continue
			}
			if result := l.run(folder, strings.Join(names, "|"), m.id, cost); result.fate.caught() {
				l.catches.addFailures(m, result.output)
				return result.fate
			}
		}
	}
	return survived
}

// batches divides tests into runs, of which each costs more than all before.
func batches(tests []test) [][]test {
	var all [][]test
	var batch []test
	var cost time.Duration
	limit := 100 * time.Millisecond
	for _, t := range tests {
		if cost += t.cost; cost > limit && len(batch) > 0 {
			all, batch, limit = append(all, batch), nil, 2*cost
		}
		batch = append(batch, t)
	}
	return append(all, batch)
}

// runResult is the outcome of one process with tests.
type runResult struct {
	fate   fate
	cost   time.Duration
	output []byte
}

// run runs tests of a folder with a mutant. They hang if they take much more processor time than
// usual, which another load on the machine does not change, or no end at all.
func (l *lab) run(folder, tests string, id int, usual time.Duration, env ...string) runResult {
	seconds := 3 + int(5*usual/time.Second)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute+time.Duration(20*seconds)*time.Second)
	defer cancel()
	const limits = `ulimit -t "$0" && ulimit -v 4000000 && exec "$@"`
	cmd := exec.CommandContext(ctx, "sh", "-c", limits, strconv.Itoa(seconds), l.binary(folder), "-test.run", tests, "-test.failfast",
		"-test.count=1", "-test.timeout=0", "-rapid.seed="+rapidSeed, "-rapid.checks="+rapidChecks, "-rapid.shrinktime=0s")
	cmd.Dir = l.home(folder)
	cmd.Env = append(append(os.Environ(), "SELFWARE_MUTANT="+strconv.Itoa(id), "GOMAXPROCS=1", "GOGC=400"), env...)
	output, err := cmd.Output()
	return runResult{fateOfExit(err), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), output}
}

func fateOfExit(err error) fate {
	exit, hasExited := errors.AsType[*exec.ExitError](err)
	switch {
	case err == nil:
		return survived
	case hasExited && exit.ExitCode() == 1:
		return failed
	case hasExited && exit.Sys().(syscall.WaitStatus).Signaled():
		return hung
	}
	return panicked
}

// each does n things, some at a time.
func each(workers, n int, do func(i int)) {
	next := make(chan int)
	var all sync.WaitGroup
	for range workers {
		all.Go(func() {
			for i := range next {
				do(i)
			}
		})
	}
	for i := range n {
		next <- i
	}
	close(next)
	all.Wait()
}
