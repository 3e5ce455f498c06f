package main

import (
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/urfave/cli/v2"
)

// execRunCommand replaces this process, which has prepared a data dir, with `selfware-node run`. The
// present arguments and environment may contain the join token, and others can read them for as long as
// the process lives. It returns only if the exec fails.
func execRunCommand(c *cli.Context, dir string) {
	binary, err := os.Executable()
	if err != nil {
		return
	}
	args := []string{os.Args[0], "run", "--data", dir}
	run := c.App.Command("run")
	for _, f := range run.Flags {
		if name := f.Names()[0]; name != "data" && name != "api-name" && c.IsSet(name) { // API names are already stored in the data dir
			args = append(args, "--"+name+"="+c.String(name))
		}
	}
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, envToken+"=") })
	_ = syscall.Exec(binary, args, env)
}
