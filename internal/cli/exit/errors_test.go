package exit

import (
	"errors"
	"strings"
	"testing"
)

func TestErrorsShowControlCharactersAsCodes(t *testing.T) {
	var got strings.Builder
	Report(&got, errors.New("paused: \x1b[8mhidden\a\nresume it"))
	if want := `selfware-node: paused: \x1b[8mhidden\a` + "\n  resume it\n"; got.String() != want {
		t.Errorf("got %q, want %q", got.String(), want)
	}
}
