package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"
)

// TestEveryCommandRefusesEmptyNames empties each argument and each flag of each command, one at a time.
func TestEveryCommandRefusesEmptyNames(t *testing.T) {
	app := newApp(nil, sourceVersion)
	app.Setup()
	visitCommands([]string{programName}, app.Commands, func(path []string, c *cli.Command) {
		if c.Name != "complete" && !c.SkipFlagParsing {
			t.Run(strings.Join(path, " "), func(t *testing.T) { checkEmptyNamesRefused(t, app, path, c) })
		}
	})
}

func checkEmptyNamesRefused(t *testing.T, app *cli.App, command []string, c *cli.Command) {
	check := func(args []string, want string) {
		t.Helper()
		_, err := reorderArgs(app, slices.Concat(command, args))
		checkUsage(t, err, want)
	}
	own, _, _ := strings.Cut(strings.NewReplacer("[", "", "]", "").Replace(c.ArgsUsage), " -- ")
	valid := strings.Fields(own)
	if strings.HasSuffix(own, "...") {
		valid = append(valid, valid[len(valid)-1])
	}
	names := len(valid)
	if strings.Contains(c.ArgsUsage, " -- ") {
		valid = append(valid, "program")
	}
	for _, empty := range []string{"", " \t"} {
		for i := range names {
			check(slices.Replace(slices.Clone(valid), i, i+1, empty), strings.TrimSuffix(valid[i], "...")+" is empty")
		}
		for _, f := range slices.Concat(app.Flags, c.Flags) {
			flag := "--" + f.Names()[0]
			mayBeEmpty := slices.Contains([]string{"--message", "--why", "--grep"}, flag) || command[1] == "urls" && c.Name == "set" && slices.Contains(c.Flags, f)
			if f.(cli.DocGenerationFlag).TakesValue() && !mayBeEmpty {
				check(append([]string{flag, empty}, valid...), flag+" is empty")
				check(append([]string{flag + "=" + empty}, valid...), flag+" is empty")
			}
		}
	}
}

func TestEmptyPartOfAPathIsRefused(t *testing.T) {
	for _, line := range []string{
		"stop shop/", "stop shop/a /web", "status shop//web", "delete shop/", "connect shop/web:", "volumes remove shop/data@", "volumes restore shop/",
		"secret set shop/=file", "exec shop/ -- true", "policy explain file shop/", "volumes restore shop/data --into staging/", "leave n1 --lose shop/",
		"replay --path shop/",
	} {
		_, err := reorderArgs(newApp(nil, sourceVersion), append([]string{programName}, strings.Fields(line)...))
		checkUsage(t, err, "has an empty part")
	}
}

func TestWhatIsNoNameMayBeEmpty(t *testing.T) {
	for _, line := range [][]string{
		{"exec", "shop/web", "--", "echo", "", "/"}, {"run-job", "shop/job", "--", ""}, {"complete", "stop", ""}, {"leave", "", "--help"},
		{"urls", "set", "--nodes", ""}, {"apply", "/trees/", "--message", ""}, {"pause", "shop", "--why="}, {"logs", "shop", "--grep", " "},
		{"secret", "set", "shop/db=/run//db"}, {"join", "[::1]:7400", "--bind", "::"}, {"upgrade", "--binary", "/tmp/new"},
	} {
		if _, err := reorderArgs(newApp(nil, sourceVersion), append([]string{programName}, line...)); err != nil {
			t.Errorf("%q: %v", line, err)
		}
	}
}
