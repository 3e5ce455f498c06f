package view

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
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

// formatNumber formats a count with thousands separators.
func formatNumber(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", formatNumber(n/1000), n%1000)
}

func formatCount(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return formatNumber(n) + " " + many
}

// formatNameList joins the first few names, and counts the others.
func formatNameList(names []string) string {
	const shown = 4
	if len(names) <= shown {
		return textutil.AndList(names)
	}
	return strings.Join(names[:shown-1], ", ") + " and " + formatNumber(len(names)-shown+1) + " more"
}

// commandRemedy returns a remedy that the user has to type. command may include flags; args are names
// that users chose.
func commandRemedy(text, command string, args ...string) Remedy {
	return Remedy{Text: text, Command: cmdline.Format(command, args...)}
}

// actionRemedy returns a remedy that a button can also carry out.
func actionRemedy(text, operation, target string) Remedy {
	return Remedy{Text: text, Command: Action{Operation: operation, Target: target}.CommandLine(), Action: operation, Target: target}
}

func seeWhyRemedy(path string) Remedy { return commandRemedy("See what led to it", "why", path) }

func seeLogsRemedy(path string) Remedy { return commandRemedy("Read its output", "logs", path) }
