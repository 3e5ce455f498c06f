package leader

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

func (f *fixture) stage(spec *tree.Spec) []*stagedSpec {
	staged, err := f.stages.add([]*tree.Spec{spec}, time.Now())
	if err != nil {
		f.T.Fatal(err)
	}
	return staged
}

func TestProgress(t *testing.T) {
	full := plan.Fetch{Folder: folder("a"), Failed: "full", NoSpace: true, Needed: 3 << 30, Free: 1 << 20}
	busy := plan.Fetch{Folder: folder("a"), Done: 1 << 10, Total: 2 << 20}
	tests := map[string]struct {
		change func(f *fixture) // of a cluster in which all four nodes have the folder
		kind   error
		says   string
	}{
		"all have it":         {func(*fixture) {}, nil, ""},
		"a node fetches":      {func(f *fixture) { f.fetches("n4", busy) }, ErrPending, "n4 has 1.0 KiB of 2.0 MiB"},
		"a node has not said": {func(f *fixture) { delete(f.stores, "n4") }, ErrPending, "n4 has not begun"},
		"a voter is full":     {func(f *fixture) { f.fetches("n3", full) }, nil, ""},
		"a voter hangs":       {func(f *fixture) { f.hang("n3") }, nil, ""},
		"a voter stalls":      {func(f *fixture) { f.fetches("n3", busy); f.stores["n3"].stalled = true }, nil, ""},
		"a voter is lost":     {func(f *fixture) { f.have("n3"); f.lose("n3") }, nil, ""},
		"unchanged":           {func(f *fixture) { f.applyTree(shop("a")); f.fetches("n3", busy); f.fetches("n4", busy) }, nil, ""},
		"unchanged, but no majority": {
			func(f *fixture) { f.applyTree(shop("a")); f.fetches("n2", busy); f.fetches("n3", busy) }, ErrPending, "n2 has 1.0 KiB",
		},
		"voters may still delete it": {func(f *fixture) { f.stores["n2"].kept, f.stores["n3"].kept = nil, nil }, ErrPending, "n2 has not confirmed"},
		"no majority has space": {
			func(f *fixture) { f.fetches("n2", full); f.hang("n3") }, tree.ErrRefused,
			"must be on 2 of 3 voters, but are on 1 (n2: no space: it needs 3.0 GiB, and may use 1.0 MiB; n3: its store does not answer: timeout)",
		},
		"nobody has it": {
			func(f *fixture) { f.fetches("n1", busy); f.have("n2"); f.have("n3"); f.have("n4") }, tree.ErrRefused, "no reachable node has the files of shop/api",
		},
		"the leader's report is older than the upload": {
			func(f *fixture) { f.have("n1"); f.have("n2"); f.have("n3"); f.have("n4") }, ErrPending, "n1 has not begun",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, 4)
			for id := range f.stores {
				f.have(id, "a")
			}
			test.change(f)
			staged := f.stage(shop("a"))
			p := progressOf(f.situation(), staged)
			if p.Ready != (test.kind == nil) || !errors.Is(p.Err, test.kind) || !strings.Contains(fmt.Sprint(p.Err), test.says) || len(p.Nodes) != 4 {
				t.Errorf("got %+v, want %v with %q", p, test.kind, test.says)
			}
		})
	}
}

// An update would stop a worker with volumes, and the worker could then start neither on its full node nor elsewhere.
func TestUpdateIsRefusedIfFilesDoNotFitBesideVolume(t *testing.T) {
	f := newFixture(t, 4)
	withVolume := func(digit string) *tree.Spec {
		spec := shop(digit)
		spec.Children[0].Program.Volumes = []tree.Volume{{Name: "data"}}
		return spec
	}
	f.applyTree(withVolume("a"))
	f.place("shop/api", "n3")
	f.changeVolumes(fsm.VolumeChange{Op: fsm.VolumeCreate, Volumes: []string{"shop/data"}, Node: "n3"})
	f.changeVolumes(fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: 1})
	for _, test := range []struct {
		full, digit string
		want        error
	}{{"n3", "b", tree.ErrRefused}, {"n2", "b", nil}, {"n3", "a", nil}} {
		for id := range f.stores {
			f.have(id, "a", "b")
		}
		f.fetches(test.full, plan.Fetch{Folder: folder(test.digit), Failed: "full", NoSpace: true})
		staged := f.stage(withVolume(test.digit))
		if p := progressOf(f.situation(), staged); !errors.Is(p.Err, test.want) || p.Ready != (test.want == nil) {
			t.Errorf("%+v: the progress is %+v", test, p)
		}
	}
}

func TestStagedSpecsAreBounded(t *testing.T) {
	f := newFixture(t, 1)
	first := f.stage(shop("0"))[0]
	for _, digit := range []string{"1", "2", "3", "0", "4", "5"} {
		f.stage(shop(digit))
	}
	if len(f.stages.specs) != maxStagedPerTree || f.stages.specs[1] != first {
		t.Errorf("%d specs are staged, or the renewed one was dropped", len(f.stages.specs))
	}
	unresolved := shop("a")
	unresolved.Children[0].Program.Files = []tree.Files{{Path: "build"}}
	if _, err := f.stages.add([]*tree.Spec{unresolved}, time.Now()); !errors.Is(err, tree.ErrRefused) {
		t.Errorf("staging files without a digest: %v", err)
	}
}

func TestChangesOfVoters(t *testing.T) {
	tests := map[string]struct {
		have, next string
		change     func(f *fixture)
		waits      string
	}{
		"promote one that has it":        {have: "n1 n2 n4", next: "n1 n2 n3 n4"},
		"promote one that lacks it":      {have: "n1 n2 n3", next: "n1 n2 n3 n4", waits: "n4 has not begun"},
		"promote while nobody has it":    {next: "n1 n2 n3 n4"},
		"only a lost node has it":        {have: "n3", next: "n1 n2 n3 n4", change: func(f *fixture) { f.lose("n3") }},
		"a voter has not reported yet":   {next: "n1 n2", change: func(f *fixture) { delete(f.stores, "n3") }, waits: "remaining voters"},
		"remove, and a majority remains": {have: "n1 n2", next: "n1 n2"},
		"remove half of the majority":    {have: "n1 n3", next: "n1 n2", waits: "n2 has not begun"},
		"all reachable voters have it":   {have: "n1 n3", next: "n1 n2", change: func(f *fixture) { f.hang("n2") }},
		"remove the only copy":           {have: "n3", next: "n1 n2", change: func(f *fixture) { f.hang("n1"); f.hang("n2") }, waits: "none of the remaining"},
		"remove while nobody has it":     {next: "n1 n2"},
		"add a server without a vote":    {have: "n1", next: "n1 n2 n3"},
		"a spec may be in the log": {
			have: "n1 n2 n4", next: "n1 n2 n3 n4", waits: "n4 has not begun",
			change: func(f *fixture) { f.stage(shop("b"))[0].submitted.Store(true); f.have("n1", "a", "b") },
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, 4)
			f.applyTree(shop("a"))
			for id := range strings.FieldsSeq(test.have) {
				f.have(id, "a")
			}
			if test.change != nil {
				test.change(f)
			}
			got := whyVotersStay(f.situation(), strings.Fields(test.next))
			if (got == "") != (test.waits == "") || !strings.Contains(got, test.waits) {
				t.Errorf("the change waits for %q, want %q", got, test.waits)
			}
		})
	}
}

func TestStepsOfTransfers(t *testing.T) {
	copied, ready, failed := plan.TransferReport{Copied: true}, plan.TransferReport{Copied: true, Ready: true}, plan.TransferReport{Failed: "broken"}
	const move, create, imported = fsm.TransferMove, fsm.TransferCreate, fsm.TransferImport
	const copying, stopping, final = tree.TransferCopying, tree.TransferStopping, tree.TransferFinal
	tests := map[string]struct {
		kind       fsm.TransferKind
		phase      tree.TransferPhase
		report     plan.TransferReport
		fetch      *plan.Fetch // of the worker's files; nil if the target has them
		failingFor time.Duration
		owner      *ownedImport
		want       fsm.VolumeOp
	}{
		"copying":                {kind: move, phase: copying},
		"copied":                 {kind: move, phase: copying, report: copied, want: fsm.VolumeCopied},
		"copied without files":   {kind: move, phase: copying, report: copied, fetch: &plan.Fetch{Folder: folder("a")}},
		"no room for the files":  {kind: move, phase: copying, fetch: &plan.Fetch{Folder: folder("a"), NoSpace: true, Failed: "full"}, want: fsm.VolumeAbort},
		"ready too early":        {kind: move, phase: stopping, report: ready},
		"ready":                  {kind: move, phase: final, report: ready, want: fsm.VolumeCommit},
		"failed":                 {kind: move, phase: stopping, report: failed, want: fsm.VolumeAbort},
		"briefly unreachable":    {kind: move, phase: copying, failingFor: finalPatience},
		"unreachable":            {kind: move, phase: copying, failingFor: copyingPatience, want: fsm.VolumeAbort},
		"unreachable when final": {kind: move, phase: final, failingFor: finalPatience, want: fsm.VolumeAbort},
		"created":                {kind: create, phase: final, report: ready, want: fsm.VolumeCommit},
		"a creation goes on":     {kind: create, phase: final, report: failed, failingFor: time.Hour},
		"import without owner":   {kind: imported, phase: final, report: ready, want: fsm.VolumeAbort},
		"import still streams":   {kind: imported, phase: final, report: ready, owner: &ownedImport{}},
		"imported":               {kind: imported, phase: final, report: ready, owner: &ownedImport{streamed: 2}, want: fsm.VolumeCommit},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := movingFixture(t)
			f.have("n5", "a")
			if test.fetch != nil {
				f.fetches("n5", *test.fetch)
			}
			test.report.Generation = 2
			f.stores["n5"].report.Transfers = []plan.TransferReport{{Generation: 1, Ready: true}, test.report}
			f.stores["n5"].failingFor = test.failingFor
			s := f.situation()
			transfer := s.volumes.transfers[0]
			transfer.Kind, transfer.Phase = test.kind, test.phase
			if op, why := nextStep(s, transfer, test.owner); op != test.want || (why != "") != (op == fsm.VolumeAbort) {
				t.Errorf("the step is %q (%s), want %q", op, why, test.want)
			}
		})
	}
}
