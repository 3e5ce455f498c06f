package main

import (
	"fmt"
	"os"
	"strings"
	"time"
)

// The table stands between these lines of its file.
const (
	tableBegins = "<!-- seeded bugs, by make bugs -->\n"
	tableEnds   = "<!-- end of the seeded bugs -->\n"
)

// write puts the table in its place in a file.
func write(file string, results []result) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	before, rest, begins := strings.Cut(string(text), tableBegins)
	_, after, ends := strings.Cut(rest, tableEnds)
	if !begins || !ends {
		return fmt.Errorf("%s has no place for it, between %q and %q", file, tableBegins, tableEnds)
	}
	return os.WriteFile(file, []byte(before+tableBegins+table(results)+tableEnds+after), 0o644)
}

func table(results []result) string {
	var b strings.Builder
	b.WriteString(`
| bug | what it does | promise | caught by |
|---|---|---|---|
`)
	for _, r := range results {
		by := fmt.Sprintf("`%s` %s", r.bug.pkg, r.bug.test)
		switch {
		case !r.caught || r.err != nil:
			by += ": **not caught**"
		case r.took >= time.Second:
			by += fmt.Sprintf(" in %.1f s", r.took.Seconds())
		}
		if r.explored != "" {
			by += "; exploration: " + r.explored
		}
		if r.bug.volumeRun != "" {
			by += "; `jepsen-lite` TestVolumeRun"
		}
		if r.simulated != "" {
			by += "; simulation: " + r.simulated
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", r.bug.name, r.bug.what, r.bug.promise, by)
	}
	b.WriteString("\n")
	return b.String()
}
