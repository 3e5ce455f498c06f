package scripttest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

const (
	root = "../../.."
	// maxMinutes is the most that an interrupted "make test-all" may have to repeat.
	maxMinutes = 25
	// indivisibleRow is one test whose steps share three machines. Each part of it would have to set them up again.
	indivisibleRow = "test-machines/site"
)

// row is a row of scripts/lib/suite-table.sh that "make test-all" can run.
type row struct {
	name    string
	minutes int
	command []string
}

// runBash runs a script at the top of the repository, and returns the lines of its output.
func runBash(t *testing.T, script string, args ...string) []string {
	t.Helper()
	cmd := exec.Command("bash", append([]string{"-eu", "-c", script, "bash"}, args...)...)
	cmd.Dir, cmd.Stderr = root, t.Output()
	// The variables of a make that runs this test must not reach the make that the test runs.
	cmd.Env = append(os.Environ(), "MAKEFLAGS=", "ONLY=", "SKIP=")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v", script, err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
}

// readFiles returns the content of the files that match a pattern.
func readFiles(t *testing.T, pattern string) (text string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(root, pattern)) // no pattern is malformed
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		text += string(data)
	}
	return text
}

func readTable(t *testing.T) (rows []row) {
	t.Helper()
	need.Program(t, "bash", "make", "go")
	const script = `suite() { local IFS=$'\t'; [ -z "$4" ] || echo "$1$IFS$2$IFS${*:5}"; }; . scripts/lib/suite-table.sh`
	for _, line := range runBash(t, script) {
		fields := strings.Split(line, "\t")
		minutes, err := strconv.Atoi(fields[1])
		if err != nil {
			t.Fatalf("cannot read the minutes of %s: %v", fields[0], err)
		}
		r := row{fields[0], minutes, fields[2:]}
		if r.command[0] == "" {
			r.command = []string{"run_make", r.name}
		}
		rows = append(rows, r)
	}
	return rows
}

// goTestArguments returns what the row passes to "go test". make only prints its commands.
func (r row) goTestArguments(t *testing.T) []string {
	t.Helper()
	const marker = "GO_TEST_ARGUMENTS"
	recipe := strings.Join(runBash(t, `make -n "$@" GO_TEST=`+marker, r.command[1:]...), "\n")
	_, arguments, found := strings.Cut(strings.ReplaceAll(recipe, "\\\n", " "), marker)
	if !found {
		t.Fatalf("%s runs no Go tests:\n%s", r.name, recipe)
	}
	arguments, _, _ = strings.Cut(arguments, "\n")
	return runBash(t, `printf '%s\n' `+arguments)
}

// selectsTest reports whether "go test" runs a test with these arguments. It ignores the patterns for subtests.
func selectsTest(arguments []string, test string) bool {
	matches := func(flag string, otherwise bool) bool {
		i := slices.Index(arguments, flag)
		if i < 0 {
			return otherwise
		}
		pattern, _, _ := strings.Cut(arguments[i+1], "/")
		return regexp.MustCompile(pattern).MatchString(test)
	}
	return matches("-run", true) && !matches("-skip", false)
}

// argumentsOfRows returns the arguments of "go test" for each row whose name matches a pattern.
func argumentsOfRows(t *testing.T, pattern string) map[string][]string {
	t.Helper()
	all := make(map[string][]string)
	for _, r := range readTable(t) {
		if regexp.MustCompile("^(" + pattern + ")$").MatchString(r.name) {
			all[r.name] = r.goTestArguments(t)
		}
	}
	return all
}

// checkExactlyOneRow checks that each name is selected by exactly one of the rows, and that each row selects a name.
func checkExactlyOneRow(t *testing.T, rows map[string][]string, names []string, selects func([]string, string) bool) {
	t.Helper()
	rowsOf := make(map[string][]string)
	for rowName, arguments := range rows {
		selected := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !selects(arguments, name) })
		if len(selected) == 0 {
			t.Errorf("the row %s selects nothing", rowName)
		}
		t.Logf("%s: %s", rowName, selected)
		for _, name := range selected {
			rowsOf[name] = append(rowsOf[name], rowName)
		}
	}
	for _, name := range names {
		if len(rowsOf[name]) != 1 {
			t.Errorf("%s is in the rows %q of scripts/lib/suite-table.sh, want exactly one", name, rowsOf[name])
		}
	}
}

func TestNoRowIsTooLong(t *testing.T) {
	for _, r := range readTable(t) {
		if r.minutes > maxMinutes && r.name != indivisibleRow {
			t.Errorf("%s takes %d minutes: split it into rows of at most %d", r.name, r.minutes, maxMinutes)
		}
	}
}

func TestEachTestIsInExactlyOneRow(t *testing.T) {
	testFunction := regexp.MustCompile(`(?m)^func (Test\w*)\(\w+ \*testing\.T\)`)
	for folder, rows := range map[string]string{
		"mirrortest":  "test-mirror/.*",
		"machinetest": "test-machines/.*",
		"daemontest":  "test-app/.*|test-backups|test-daemons|test-ports",
		"systemdtest": "test-packages/.*|test-systemd",
		"compat":      "compat/.*",
	} {
		t.Run(folder, func(t *testing.T) {
			var tests []string
			for _, match := range testFunction.FindAllStringSubmatch(readFiles(t, "internal/test/"+folder+"/*_test.go"), -1) {
				if !strings.HasPrefix(match[1], "TestBench") { // "make bench" runs these
					tests = append(tests, match[1])
				}
			}
			checkExactlyOneRow(t, argumentsOfRows(t, rows), tests, selectsTest)
		})
	}
}

func TestEachPackageIsInExactlyOneRowOfRace(t *testing.T) {
	rows := argumentsOfRows(t, "race/.*")
	whole := row{name: "race", command: []string{"run_make", "race"}}.goTestArguments(t)
	packages := slices.DeleteFunc(whole, func(argument string) bool { return !strings.Contains(argument, "/") })
	checkExactlyOneRow(t, rows, packages, slices.Contains)
}

// A pattern that matches nothing causes no error: changes of the moved files would only stop selecting their suite.
func TestEachPatternOfTheTableMatchesAFile(t *testing.T) {
	need.Program(t, "bash", "git")
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		t.Skip("needs a checkout")
	}
	const script = `set -f; suite() { printf '%s\n' $4; }; . scripts/lib/suite-table.sh`
	patterns := runBash(t, script)
	slices.Sort(patterns)
	for _, pattern := range slices.Compact(patterns) {
		if pattern == "" || pattern[0] == ':' { // an exclusion
			continue
		}
		files := runBash(t, `git ls-files -- "$1"`, pattern)
		if files[0] == "" {
			t.Errorf("%s in scripts/lib/suite-table.sh matches no file", pattern)
		}
	}
}
