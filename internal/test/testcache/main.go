package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	err := runCommand(os.Args[1:])
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() > 0 {
		os.Exit(exit.ExitCode())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "testcache:", err)
		os.Exit(2)
	}
}

func runCommand(args []string) error {
	if len(args) < 2 || !slices.Contains([]string{"cached", "uncached", "run"}, args[0]) {
		return errors.New("write cached PACKAGE..., uncached PACKAGE... or run COMMAND")
	}
	if args[0] == "run" {
		cache, err := os.UserCacheDir()
		if err != nil {
			return err
		}
		cmd := exec.Command(args[1], args[2:]...)
		cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
		return runInCopy(cmd, ".", filepath.Join(cache, "selfware", "module"))
	}
	cached, uncached, err := dividePackages(".", args[1:])
	if err != nil {
		return err
	}
	chosen := cached
	if args[0] == "uncached" {
		chosen = uncached
	}
	_, err = fmt.Println(strings.Join(chosen, "\n"))
	return err
}
