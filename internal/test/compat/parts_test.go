package compat

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/compat/frozen"
)

// partsVariable has the value of PART in "make compat". The Makefile selects the tests of stored data by their names.
const partsVariable = "SELFWARE_COMPAT"

// versionOf returns the version of a release, such as "0.7".
func versionOf(commit string) string {
	return fmt.Sprintf("0.%d", slices.Index(frozen.Releases(), commit)+1)
}

// needChosenRelease skips the test if "make compat" runs the upgrades from other releases only.
func needChosenRelease(t *testing.T, commit string) {
	t.Helper()
	known := []string{"all", "stored"}
	for _, release := range frozen.Releases() {
		known = append(known, versionOf(release))
	}
	parts := strings.Fields(os.Getenv(partsVariable))
	for _, part := range parts {
		if !slices.Contains(known, part) {
			t.Fatalf("%s has the unknown part %q; choose from %q", partsVariable, part, known)
		}
	}
	if len(parts) > 0 && !slices.Contains(parts, "all") && !slices.Contains(parts, versionOf(commit)) {
		t.Skip("needs make compat PART=" + versionOf(commit))
	}
}
