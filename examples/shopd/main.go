package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"
)

const (
	pageAddr  = "127.0.0.1:7480"
	storeAddr = "127.0.0.1:7481"
	apiAddr   = "127.0.0.1:7482"

	// dependencyTimeout is how long the api and the workers keep running while the part that they need
	// is unreachable.
	dependencyTimeout = 5 * time.Second
	// listenTimeout limits the wait for a port that a previous run still holds.
	listenTimeout = 2 * time.Second
)

func main() {
	err := runSubcommand(os.Args[1:], os.Stdout)
	if err == nil || errors.Is(err, flag.ErrHelp) {
		return
	}
	fmt.Fprintln(os.Stderr, "shopd:", err)
	if errors.Is(err, errUsage) {
		os.Exit(2)
	}
	os.Exit(1)
}

var errUsage = errors.New("usage: shopd store|api|page|worker|tick [--flags]")

// runSubcommand runs the part of the shop that args[0] names, until that part exits.
func runSubcommand(args []string, out io.Writer) error {
	if len(args) == 0 {
		return errUsage
	}
	flags := flag.NewFlagSet("shopd "+args[0], flag.ContinueOnError)
	part, ok := map[string]func(*flag.FlagSet, []string, io.Writer) error{
		"store": runStore, "api": runAPI, "page": runPage, "worker": runWorker, "tick": runTick,
	}[args[0]]
	if !ok {
		return fmt.Errorf("%q: %w", args[0], errUsage)
	}
	return part(flags, args[1:], out)
}

// parseFlags parses the flags and refuses any other arguments.
func parseFlags(flags *flag.FlagSet, args []string) error {
	if err := flags.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			return err
		}
		return fmt.Errorf("%w (%v)", errUsage, err)
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("%q: %w", strings.Join(flags.Args(), " "), errUsage)
	}
	return nil
}

// listenWithRetry retries for a short time if the port is in use. A child that was moved can start while
// its previous run is still stopping on another node of the same machine.
func listenWithRetry(addr string) (net.Listener, error) {
	for deadline := time.Now().Add(listenTimeout); ; time.Sleep(20 * time.Millisecond) {
		l, err := net.Listen("tcp", addr)
		if err == nil {
			return l, nil
		}
		if !errors.Is(err, syscall.EADDRINUSE) || time.Now().After(deadline) {
			return nil, fmt.Errorf("cannot listen: %w", err)
		}
	}
}

// childName returns the path of this child in its tree, or the name of the part if selfware did not
// start it.
func childName(part string) string {
	if path := os.Getenv("SELFWARE_CHILD"); path != "" {
		return path
	}
	return part
}

// printStartLine prints the first line of every run. The start reason distinguishes a restart from a
// move.
func printStartLine(out io.Writer, part, what string) {
	why := os.Getenv("SELFWARE_START_REASON")
	if why == "" {
		why = "by hand"
	}
	fmt.Fprintf(out, "%s: pid %d, %s (start: %s)\n", childName(part), os.Getpid(), what, why)
}
