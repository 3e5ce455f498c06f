package seed

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

const (
	variable = "SELFWARE_SEED"
	fixed    = 1
)

// For returns the seed for a test, and logs how to repeat the test with it.
func For(t testing.TB) uint64 {
	t.Helper()
	seed, err := parse(os.Getenv(variable))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("repeat this test with %s=%d", variable, seed)
	return seed
}

// Rand returns a generator with the seed of For.
func Rand(t testing.TB) *rand.Rand {
	t.Helper()
	return rand.New(rand.NewPCG(For(t), 0))
}

// SetForRapid gives the seed to pgregory.net/rapid, which would otherwise draw its own. Each package
// with property tests calls it from an init function. RAPID_SEED and -rapid.seed still take precedence.
func SetForRapid() {
	seed, err := parse(os.Getenv(variable))
	if err == nil && os.Getenv("RAPID_SEED") == "" {
		err = flag.Set("rapid.seed", strconv.FormatUint(seed, 10))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
}

func parse(value string) (uint64, error) {
	switch value {
	case "":
		return fixed, nil
	case "fresh":
		return 1 + rand.Uint64N(1e9), nil
	}
	seed, err := strconv.ParseUint(value, 10, 64)
	if err != nil || seed == 0 {
		return 0, fmt.Errorf(`%s is %q: set it to a number above 0, or to "fresh"`, variable, value)
	}
	return seed, nil
}
