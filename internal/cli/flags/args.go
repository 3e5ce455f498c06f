package flags

import (
	"slices"
	"strconv"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/exit"
)

// UniqueArgs returns the arguments in their order, without repetitions.
func UniqueArgs(c *cli.Context) (args []string) {
	for _, arg := range c.Args().Slice() {
		if !slices.Contains(args, arg) {
			args = append(args, arg)
		}
	}
	return args
}

// PoolSize returns the second argument of scale.
func PoolSize(c *cli.Context) (int, error) {
	size, err := strconv.Atoi(c.Args().Get(1))
	if err != nil || size < 0 {
		return 0, exit.Usagef("%q is not a number of instances", c.Args().Get(1))
	}
	return size, nil
}

// IsListWord reports whether an argument asks for a list.
func IsListWord(word string) bool { return word == "list" || word == "ls" }
