package oci

import (
	"testing"

	"github.com/opencontainers/runtime-spec/specs-go"
)

func TestRuntimeGetsTheSizeOfTheTerminal(t *testing.T) {
	with := (&Process{Terminal: &TerminalSize{Columns: 90, Rows: 30}}).toSpec()
	if !with.Terminal || with.ConsoleSize == nil || *with.ConsoleSize != (specs.Box{Width: 90, Height: 30}) {
		t.Errorf("with a terminal: terminal %v, size %+v", with.Terminal, with.ConsoleSize)
	}
	without := new(Process).toSpec()
	if without.Terminal || without.ConsoleSize != nil {
		t.Errorf("without a terminal: terminal %v, size %+v", without.Terminal, without.ConsoleSize)
	}
}
