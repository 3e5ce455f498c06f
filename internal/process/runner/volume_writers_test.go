package runner

import (
	"testing"

	"github.com/selfware/selfware/internal/wire/claim"
)

func TestReaderOfANewVolumeWaitsForAStartingWriter(t *testing.T) {
	r, first, second := new(Runner), t.TempDir(), t.TempDir()
	newStart := func(reads, writes string) *proc {
		p := &proc{kind: kindChild}
		p.folders.wanted = &claim.Folders{Volumes: []claim.Volume{{Path: reads, Shared: true, ReadOnly: true}, {Path: writes, Shared: true}}}
		return p
	}
	a, b := newStart(first, second), newStart(second, first)
	r.byKey = map[string]*proc{"a": a, "b": b}
	waits := func(p *proc) bool { return r.checkForStartingWriter(p, p.folders.wanted.Volumes, 0) != nil }
	if !waits(a) || waits(b) || !waits(a) {
		t.Error("of two starts that read each other's volumes, only the first must wait")
	}
	if r.checkForStartingWriter(a, a.folders.wanted.Volumes, maxWriterWait) != nil {
		t.Error("the wait has no end")
	}
	r.endOwnerChange(b)
	if waits(a) {
		t.Error("the reader still waits although the writer has left the volume empty")
	}
}
