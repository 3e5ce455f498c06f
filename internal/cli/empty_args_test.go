package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/command"
)

// TestEveryCommandRefusesEmptyNames empties each argument and each flag of each command, one at a time.
func TestEveryCommandRefusesEmptyNames(t *testing.T) {
	root := newRoot(nil)
	visitCommands([]string{programName}, root.Subcommands, func(path []string, c *command.Command) {
		if c.Name != "complete" && !c.IsUnavailable {
			t.Run(strings.Join(path, " "), func(t *testing.T) { checkEmptyNamesRefused(t, root, path, c) })
		}
	})
}

func checkEmptyNamesRefused(t *testing.T, root *command.Command, path []string, c *command.Command) {
	check := func(args []string, want string) {
		t.Helper()
		_, err := reorderArgs(root, slices.Concat(path, args))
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
		for _, f := range slices.Concat(root.Flags, c.Flags) {
			flag := "--" + f.Names()[0]
			mayBeEmpty := slices.Contains([]string{"--message", "--why", "--grep"}, flag) || path[1] == "urls" && c.Name == "set" && slices.Contains(c.Flags, f)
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
		_, err := reorderArgs(newRoot(nil), append([]string{programName}, strings.Fields(line)...))
		checkUsage(t, err, "has an empty part")
	}
}

func TestWhatIsNoNameMayBeEmpty(t *testing.T) {
	for _, line := range [][]string{
		{"exec", "shop/web", "--", "echo", "", "/"}, {"run-job", "shop/job", "--", ""}, {"complete", "stop", ""}, {"leave", "", "--help"},
		{"urls", "set", "--nodes", ""}, {"apply", "/trees/", "--message", ""}, {"pause", "shop", "--why="}, {"logs", "shop", "--grep", " "},
		{"secret", "set", "shop/db=/run//db"}, {"join", "[::1]:7400", "--bind", "::"}, {"upgrade", "--binary", "/tmp/new"},
	} {
		if _, err := reorderArgs(newRoot(nil), append([]string{programName}, line...)); err != nil {
			t.Errorf("%q: %v", line, err)
		}
	}
}
