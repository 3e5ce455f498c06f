package view

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/cmdline"
	"github.com/selfware/selfware/tree"
)

// Span writes a duration in its largest unit, as "18 min".
func Span(d time.Duration) string {
	switch {
	case d < 2*time.Minute && d != time.Minute:
		return fmt.Sprintf("%d s", max(0, d+time.Second/2)/time.Second)
	case d < 2*time.Hour && d != time.Hour:
		return fmt.Sprintf("%d min", d/time.Minute)
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h", d/time.Hour)
	}
	return fmt.Sprintf("%d days", d/(24*time.Hour))
}

// number writes a count with commas.
func number(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", number(n/1000), n%1000)
}

func count(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return number(n) + " " + many
}

// listed names the first few, and counts the others.
func listed(names []string) string {
	const shown = 4
	switch n := len(names); {
	case n <= 1:
		return strings.Join(names, "")
	case n <= shown:
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
	return strings.Join(names[:shown-1], ", ") + " and " + number(len(names)-shown+1) + " more"
}

// advise is a remedy that is only typed. command may include flags; args are names that users chose.
func advise(text, command string, args ...string) Remedy {
	return Remedy{Text: text, Command: cmdline.Format(command, args...)}
}

// offer is a remedy that a button can carry out, too.
func offer(text, operation, target string) Remedy {
	return Remedy{Text: text, Command: Action{Operation: operation, Target: target}.CommandLine(), Action: operation, Target: target}
}

// joined joins two clauses, unless one is empty.
func joined(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + "; " + b
}

// Budget writes the state of a restart window.
func Budget(b tree.Budget) string {
	return fmt.Sprintf("%d of %d in %s", b.Used, b.Max, Span(b.Period))
}

func seeWhy(path string) Remedy { return advise("See what led to it", "why", path) }

func seeLogs(path string) Remedy { return advise("Read its output", "logs", path) }
