package importer

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
)

// converter turns a value of the source into YAML.
type converter = func(string) (yaml string, ok bool)

const (
	day  = 24 * time.Hour
	year = 365 * day
	// forever stands for "no time limit", which a tree file does not have.
	forever = day
)

func asText(s string) (string, bool) { return yamlQuote(s), true }

func parseCount(s string) (int, bool) {
	n, err := strconv.ParseUint(s, 10, 31)
	return int(n), err == nil
}

func asCount(s string) (string, bool) {
	n, ok := parseCount(s)
	return strconv.Itoa(n), ok
}

func asUmask(s string) (string, bool) {
	n, err := strconv.ParseUint(strings.TrimPrefix(s, "0o"), 8, 9)
	return fmt.Sprintf(`"%03o"`, n), err == nil
}

// asSignal accepts a number, or a name with or without SIG.
func asSignal(s string) (string, bool) {
	if n, ok := parseCount(s); ok {
		s = linux.SignalName(n)
	}
	return yamlQuote("SIG" + strings.TrimPrefix(strings.ToUpper(s), "SIG")), s != ""
}

// parseBytes reads 512, 64k, 1.5G, 2gb or 2GiB. All formats count in powers of 1024.
func parseBytes(s string) (int64, bool) {
	m := cachedRegexp(`^(\d+(?:\.\d+)?) ?([kmgtp]?)i?b?$`).FindStringSubmatch(strings.ToLower(s))
	if m == nil {
		return 0, false
	}
	n, err := strconv.ParseFloat(m[1], 64)
	n *= float64(int64(1) << (10 * strings.Index("bkmgtp", m[2])))
	return int64(n), err == nil && n < 1<<62
}

func asBytes(s string) (string, bool) {
	n, ok := parseBytes(s)
	unit := ""
	for _, next := range []string{"KiB", "MiB", "GiB"} {
		if n > 0 && n%1024 == 0 {
			n, unit = n/1024, next
		}
	}
	return fmt.Sprint(n, unit), ok
}

// asCores reads 0.5, or 50%.
func asCores(s string) (string, bool) {
	number, percent := strings.CutSuffix(s, "%")
	n, err := strconv.ParseFloat(number, 64)
	if percent {
		n /= 100
	}
	return fmt.Sprintf("%.0fm", n*1000), err == nil && n >= 0
}

// asWeight returns a converter from a cgroup v1 weight, whose default is v1Default, to a v2 weight.
func asWeight(v1Default int) converter {
	return func(s string) (string, bool) {
		n, ok := parseCount(s)
		return strconv.Itoa(min(max(n*100/v1Default, 1), 10000)), ok && n > 0
	}
}

// timeUnits are the units of systemd.time(7), which include the units of the other formats.
var timeUnits = []struct {
	names  string
	length time.Duration
}{
	{"us|usec|µs", time.Microsecond}, {"ms|msec", time.Millisecond}, {"s|sec|seconds?", time.Second}, {"m|min|minutes?", time.Minute},
	{"h|hr|hours?", time.Hour}, {"d|days?", day}, {"w|weeks?", 7 * day}, {"M|months?", year / 12}, {"y|years?", year},
}

// parseDuration parses 90, 1m30s or "1min 30s". defaultUnit applies to a number without a unit.
func parseDuration(s string, defaultUnit time.Duration) (time.Duration, bool) {
	const term = `(\d*\.?\d+) *(\pL*) *`
	var sum float64
	for _, m := range cachedRegexp(term).FindAllStringSubmatch(s, -1) {
		unit, known := defaultUnit, m[2] == ""
		for _, u := range timeUnits {
			if matchesRegexp("^("+u.names+")$", m[2]) {
				unit, known = u.length, true
			}
		}
		n, err := strconv.ParseFloat(m[1], 64)
		sum += n * float64(unit)
		if !known || err != nil || sum > float64(100*year) {
			return 0, false
		}
	}
	return time.Duration(sum).Round(time.Microsecond), matchesRegexp("^("+term+")+$", s)
}

func parseSeconds(s string) (time.Duration, bool) { return parseDuration(s, time.Second) }
func parseMillis(s string) (time.Duration, bool)  { return parseDuration(s, time.Millisecond) }

func asSeconds(s string) (string, bool) {
	d, ok := parseSeconds(s)
	return formatDuration(d), ok
}

func asMillis(s string) (string, bool) {
	d, ok := parseMillis(s)
	return formatDuration(d), ok
}

// formatDuration writes 90s and 1h, not 1m30s and 1h0m0s.
func formatDuration(d time.Duration) string {
	switch {
	case d == 0 || d%time.Second != 0:
		return d.String()
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	}
	return fmt.Sprintf("%ds", d/time.Second)
}

// capabilityName turns CAP_NET_RAW into net_raw.
func capabilityName(name string) string { return strings.TrimPrefix(strings.ToLower(name), "cap_") }
