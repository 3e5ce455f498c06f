package machinetest

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	// patience limits a boot, a command and a wait. It is longer than poll.Deadline because emulation is slow.
	patience = 20 * time.Minute
	// pace is the pause before a command is repeated. It leaves the processor to the machines.
	pace = 3 * time.Second
)

// shell runs command lines as root, on the laptop or on a machine.
type shell struct {
	t    *testing.T
	name string
	argv []string // the program that takes a command line as its last argument
}

// try runs a command line in the home folder. input may be nil.
func (s *shell) try(input io.Reader, line string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, s.argv[0], slices.Concat(s.argv[1:], []string{line})...)
	cmd.Stdin, cmd.WaitDelay = input, time.Minute
	out, err := captureOutput(cmd)
	if err != nil {
		err = fmt.Errorf("%s$ %s\n%w", s.name, line, err)
	}
	return out, err
}

// run runs a command line that must succeed, and returns its output.
func (s *shell) run(line string) string {
	s.t.Helper()
	out, err := s.try(nil, line)
	check(s.t, err)
	return out
}

// runAndLog is like run, but it answers yes to apt's question, and includes standard error in the output, which it logs.
func (s *shell) runAndLog(line string) string {
	s.t.Helper()
	began := time.Now()
	out, err := s.try(strings.NewReader("y\n"), "exec 2>&1; "+line)
	check(s.t, err)
	s.t.Logf("%s$ %s (%v)\n%s", s.name, line, time.Since(began).Round(time.Second), out)
	return out
}

// expect runs a command line that must succeed and print the wanted text.
func (s *shell) expect(line, want string) {
	s.t.Helper()
	if got := s.run(line); got != want {
		s.t.Errorf("%s$ %s\nprinted %q, want %q", s.name, line, got, want)
	}
}

// waitFor repeats a command line until it succeeds, and returns its output.
func (s *shell) waitFor(what, line string) string {
	s.t.Helper()
	for began := time.Now(); ; <-time.After(pace) {
		out, err := s.try(nil, line)
		if err == nil {
			return out
		}
		if time.Since(began) > patience {
			s.t.Fatalf("waited %v until %s: %v", patience, what, err)
		}
	}
}

func (s *shell) writeFile(name, text string) {
	s.t.Helper()
	_, err := s.try(strings.NewReader(text), "cat >"+name)
	check(s.t, err)
}

// upload copies a file of the host into the home folder.
func (s *shell) upload(path, name string) {
	s.t.Helper()
	content, err := os.ReadFile(path)
	check(s.t, err)
	s.writeFile(name, string(content))
}
