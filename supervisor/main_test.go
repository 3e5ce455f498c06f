package supervisor

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"testing"
)

// TestMain has rapid try more than its 100 cases: some faults of a tree take
// several hundred to show. Under -short it tries 100, and RAPID_CHECKS sets another number. A failure prints its seed, and
// leaves no file.
func TestMain(m *testing.M) {
	log.SetOutput(io.Discard) // slog.Default() writes there
	flag.Parse()
	checks := "300"
	if testing.Short() {
		checks = "100"
	}
	checks = cmp.Or(os.Getenv("RAPID_CHECKS"), checks)
	for name, value := range map[string]string{"rapid.checks": checks, "rapid.nofailfile": "true"} {
		if err := flag.Set(name, value); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(2)
		}
	}
	os.Exit(m.Run())
}
