package main

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/test/compat/frozen"
)

// TestCommandsOfReleases: every command and flag that scripts may use still exists, with its
// aliases, its default and its environment variables.
func TestCommandsOfReleases(t *testing.T) { frozen.ForEachRelease(t, checkCommandsOfRelease) }

func checkCommandsOfRelease(t *testing.T, release string) {
	was, err := os.ReadFile("testdata/" + release + "/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	is := commandLines(newApp(nil))
	if gone := frozen.Missing(string(was), is); len(gone) > 0 {
		t.Errorf("scripts made for %s need this back:\n%s", release, strings.Join(gone, "\n"))
	}
	for line := range strings.Lines(is) {
		command, flag, needed := strings.Cut(strings.TrimSpace(line), " needs ")
		if needed && strings.Contains(string(was), command+" takes ") && !strings.Contains(string(was), line) {
			t.Errorf("%s did without %s: do not require it", command, flag)
		}
	}
}

// commandLines tells all that the command line takes, a line for each thing.
func commandLines(app *cli.App) string {
	var b strings.Builder
	describeFlags(&b, app.Name, app.Flags)
	describeCommands(&b, app.Name, app.Commands)
	return b.String()
}

func describeCommands(b *strings.Builder, parent string, commands []*cli.Command) {
	for _, c := range commands {
		name := parent + " " + c.Name
		fmt.Fprintf(b, "%s takes %q\n", name, c.ArgsUsage)
		if one, many := strings.CutSuffix(c.ArgsUsage, "..."); many { // and so still one
			fmt.Fprintf(b, "%s takes %q\n", name, one)
		}
		if one, many := strings.CutSuffix(c.ArgsUsage, "...]"); many { // and so still one that is optional
			fmt.Fprintf(b, "%s takes %q\n", name, one+"]")
		}
		if strings.HasPrefix(c.ArgsUsage, "[") { // and so still none
			fmt.Fprintf(b, "%s takes \"\"\n", name)
		}
		for _, alias := range c.Aliases {
			fmt.Fprintf(b, "%s is also %s\n", name, alias)
		}
		describeFlags(b, name, c.Flags)
		describeCommands(b, name, c.Subcommands)
	}
}

// inUsage are the variables that a flag's text names: the program reads those itself.
var inUsage = regexp.MustCompile(`\$(SELFWARE_\w+)`)

func describeFlags(b *strings.Builder, command string, flags []cli.Flag) {
	for _, flag := range flags {
		f := flag.(cli.DocGenerationFlag)
		name := flag.Names()[0]
		fmt.Fprintf(b, "%s --%s %s, default %q\n", command, name, strings.TrimPrefix(fmt.Sprintf("%T", flag), "*cli."), f.GetValue())
		for _, alias := range flag.Names()[1:] {
			fmt.Fprintf(b, "%s --%s is also %s\n", command, name, alias)
		}
		variables := slices.Clone(f.GetEnvVars())
		for _, found := range inUsage.FindAllStringSubmatch(f.GetUsage(), -1) {
			variables = append(variables, found[1])
		}
		for _, variable := range variables {
			fmt.Fprintf(b, "%s --%s reads %s\n", command, name, variable)
		}
		if r, ok := flag.(cli.RequiredFlag); ok && r.IsRequired() {
			fmt.Fprintf(b, "%s needs --%s\n", command, name)
		}
	}
}

// TestExitCodesOfReleases: scripts branch on exit codes. Every line is a code and a call, in a
// directory with the files of testDir.
func TestExitCodesOfReleases(t *testing.T) { frozen.ForEachRelease(t, checkExitCodesOfRelease) }

func checkExitCodesOfRelease(t *testing.T, release string) {
	text, err := os.ReadFile("testdata/" + release + "/exit_codes.txt")
	if err != nil {
		t.Fatal(err)
	}
	dir := testDir(t)
	for line := range strings.Lines(string(text)) {
		code, call, _ := strings.Cut(strings.TrimSpace(line), " ")
		if r := runBinary(t, dir, goodTree, strings.Fields(call)...); strconv.Itoa(r.code) != code {
			t.Errorf("selfware-node %s: exit code %d, and %s has %s\n%s%s", call, r.code, release, code, r.out, r.err)
		}
	}
}
