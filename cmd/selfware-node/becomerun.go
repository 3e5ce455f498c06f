package main

import (
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/urfave/cli/v2"
)

// becomeRun makes this process, which has prepared a data dir, `selfware-node run`. The arguments and
// the environment of a process can be read by others for as long as it lives, and these may have the
// join token in them. It returns if it cannot.
func becomeRun(c *cli.Context, dir string) {
	binary, err := os.Executable()
	if err != nil {
		return
	}
	args := []string{os.Args[0], "run", "--data", dir}
	run := c.App.Command("run")
	for _, f := range run.Flags {
		if name := f.Names()[0]; name != "data" && name != "api-name" && c.IsSet(name) { // the data dir has those names
			args = append(args, "--"+name+"="+c.String(name))
		}
	}
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, envToken+"=") })
	_ = syscall.Exec(binary, args, env)
}
