package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/internal/wait"
)

// parseCPU converts cores ("4", "0.5", "1500m") to thousandths of a core. It returns 0 for "".
func parseCPU(s string) (int64, error) {
	if s == "" {
		return 0, nil
	}
	digits, milli := strings.CutSuffix(s, "m")
	v, err := strconv.ParseFloat(digits, 64)
	if !milli {
		v *= 1000
	}
	if err != nil || !(v >= 1) || v > 1e9 {
		return 0, usagef("cannot use --cpu %q: write cores, such as 4, 0.5 or 500m", s)
	}
	return int64(math.Round(v)), nil
}

var memoryUnits = []struct {
	suffix string
	bytes  float64
}{
	{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40},
	{"Ki", 1 << 10}, {"Mi", 1 << 20}, {"Gi", 1 << 30}, {"Ti", 1 << 40},
	{"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12},
	{"K", 1e3}, {"M", 1e6}, {"G", 1e9}, {"T", 1e12}, {"B", 1},
}

// parseMemory converts a size ("8GiB", "512M", "1000000") to bytes. It returns 0 for "".
func parseMemory(s string) (int64, error) {
	if s == "" {
		return 0, nil
	}
	digits, unit := s, 1.0
	for _, u := range memoryUnits {
		if d, ok := strings.CutSuffix(s, u.suffix); ok {
			digits, unit = strings.TrimSpace(d), u.bytes
			break
		}
	}
	v, err := strconv.ParseFloat(digits, 64)
	v *= unit
	if err != nil || !(v >= 1) || v > 1<<60 {
		return 0, usagef("cannot use --memory %q: write bytes, such as 8GiB or 512MiB", s)
	}
	return int64(v), nil
}

// waitForTokenFile reads a token from a file, and waits if another node has yet to write the file.
func waitForTokenFile(ctx context.Context, path string, timeout time.Duration, printNotice func(string)) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer progress.Begin(ctx, "the token in "+path).End()
	said := false
	for {
		data, err := os.ReadFile(path)
		if text := strings.TrimSpace(string(data)); err == nil && text != "" {
			return text, nil
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("cannot read the token: %w", err)
		}
		if !said && timeout > 0 {
			printNotice(fmt.Sprintf("waiting up to %v for the token in %s", timeout, path))
			said = true
		}
		if !wait.Sleep(ctx, 200*time.Millisecond) {
			return "", fmt.Errorf("cannot read the token: %s did not appear within %v; `init --token-file %s` on the first node writes it", path, timeout, path)
		}
	}
}

// writeAtomically writes a file that only its owner can read, completely or not at all.
func writeAtomically(path string, data []byte) error {
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*") // mode 0600
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	_, err = f.Write(data)
	err = errors.Join(err, f.Sync(), f.Close())
	if err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		os.Remove(f.Name())
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	return nil
}

// readFile reads a file, or standard input for "-", up to a limit.
func readFile(c *cli.Context, path string, limit int64) ([]byte, error) {
	var r io.Reader = c.App.Reader
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, fmt.Errorf("cannot read %s: %w", path, err)
		}
		defer f.Close()
		r = f
	}
	data, err := io.ReadAll(io.LimitReader(r, limit+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot read %s: %w", path, err)
	case int64(len(data)) > limit:
		return nil, fmt.Errorf("cannot use %s: it is larger than %d bytes", path, limit)
	}
	return data, nil
}

func printJSON(c *cli.Context, v any) error {
	e := json.NewEncoder(c.App.Writer)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

// printJSONLine prints JSON on one line, for streams.
func printJSONLine(c *cli.Context, v any) error {
	e := json.NewEncoder(c.App.Writer)
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

func isTerminal(f *os.File) bool {
	_, err := unix.IoctlGetTermios(int(f.Fd()), unix.TCGETS)
	return err == nil
}

// shouldUseColor reports whether standard output is a terminal and the user has not turned colors off.
func shouldUseColor() bool {
	return os.Getenv(envPlain) == "" && os.Getenv("TERM") != "dumb" && isTerminal(os.Stdout)
}

// shouldPrompt reports whether a person typed the command, and should be asked before something that
// cannot be undone. Scripts written for 042555e expect no prompts except those of recover, restore and
// upgrade --finish.
func shouldPrompt(c *cli.Context) bool {
	return !c.Bool("yes") && isTerminal(os.Stdin) && isTerminal(os.Stdout)
}

// askForConfirmation asks the user before something that cannot be undone. It returns an error unless
// the answer is yes or --yes is given.
func askForConfirmation(c *cli.Context, question string) error {
	if c.Bool("yes") {
		return nil
	}
	if !isTerminal(os.Stdin) {
		return errors.New("cannot ask, because standard input is not a terminal: nothing was changed; add --yes to proceed")
	}
	fmt.Fprintf(c.App.ErrWriter, "%s [y/N] ", question)
	var answer string
	if _, err := fmt.Fscanln(os.Stdin, &answer); err == nil && (strings.EqualFold(answer, "y") || strings.EqualFold(answer, "yes")) {
		return nil
	}
	return errors.New("not confirmed: nothing was changed")
}
