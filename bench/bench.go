package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// ErrRow: there is no such row.
var ErrRow = errors.New("cannot measure")

// Config selects what to measure, and with what.
type Config struct {
	// Self is the selfware-node binary; empty is the running program.
	Self string
	// Rows are names of rows; none means all.
	Rows []string
	// Child is a program to supervise instead of the built-in one. It is called with the path
	// of a unix datagram socket and a name. The first thing it does is to send the seconds and
	// nanoseconds of CLOCK_MONOTONIC and its pid, 8 bytes each in the machine's byte order,
	// followed by the name. Then it waits for ever.
	Child string
	// Percent is the size of the rows q and r, from 1 to 100; 0 means 100.
	Percent int
	// Logs is a folder in which these rows keep the logs and exit codes of their nodes. If it is empty,
	// they are kept only after an error.
	Logs string
	// Progress gets a line for each step; nil discards.
	Progress io.Writer
}

// Validate reports what is wrong; errors about rows wrap ErrRow.
func (c Config) Validate() error {
	if c.Child != "" {
		if _, err := os.Stat(c.Child); err != nil {
			return fmt.Errorf("cannot use the child: %w", err)
		}
	}
	if c.Percent < 0 || c.Percent > 100 {
		return fmt.Errorf("%w at %d percent of the size: give 1 to 100", ErrRow, c.Percent)
	}
	if info, err := os.Stat(c.Logs); c.Logs != "" && (err != nil || !info.IsDir()) {
		return fmt.Errorf("cannot keep logs in %s: it is no folder; make it first", c.Logs)
	}
	_, err := choose(c.Rows)
	return err
}

// Run takes the measurements. When it returns, everything that it started is gone, also after
// an error or if ctx has ended.
//
// A row that fails does not cost the others: there is a report then, beside the error.
func Run(ctx context.Context, cfg Config) (report *Report, err error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Progress == nil {
		cfg.Progress = io.Discard
	}
	if cfg.Self == "" {
		if cfg.Self, err = os.Executable(); err != nil {
			return nil, fmt.Errorf("cannot find this program: %w", err)
		}
	}
	chosen, err := choose(cfg.Rows)
	if err != nil {
		return nil, err
	}
	l, err := newLab(cfg)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, l.close()) }()
	var failed error
	for _, r := range chosen {
		l.say("(%s) %s", r.id, r.title)
		if err := r.run(l, ctx); err != nil {
			if ctx.Err() != nil {
				return nil, fmt.Errorf("cannot measure row %s: %w", r.id, context.Cause(ctx))
			}
			l.reportNone(r.id, "failures that ended the row early", 1)
			failed = errors.Join(failed, fmt.Errorf("cannot measure row %s: %w", r.id, err))
		}
	}
	return newReport(l.results), failed
}

// List writes the rows and what each measures.
func List(w io.Writer) error {
	for _, r := range rows {
		if _, err := fmt.Fprintf(w, "%-4s %s\n", r.id, r.title); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintf(w, "%-4s %s\n", all, "all of them")
	return err
}

// Hidden is the name of the command that calls Part.
const Hidden = hidden

// Part runs a part of a benchmark in its own process: a bare node, a bare supervisor, or the
// child on machines without a smaller one.
func Part(args []string) error {
	role, args := args[0], append(args[1:], "", "")
	switch role {
	case roleChild:
		return runChild(args[0], args[1])
	case roleBareNode:
		return runPart(args[0], runBareNode)
	case roleSupervisor:
		return runPart(args[0], runBareSuper)
	case roleServer:
		return runPart(args[0], runServer)
	case roleHost:
		return runPart(args[0], runHost)
	case roleCopier:
		return runCopier(args[0], args[1])
	case rolePort:
		return runPart(args[0], runPort)
	}
	return fmt.Errorf("cannot play %q: no such part", role)
}

// runPart runs a part with the configuration in its argument.
func runPart[C any](arg string, part func(C) error) error {
	var cfg C
	if err := json.Unmarshal([]byte(arg), &cfg); err != nil {
		return fmt.Errorf("cannot read the part's settings: %w", err)
	}
	return part(cfg)
}
