package main

import (
	_ "embed"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/selfware/selfware/internal/test/patch"
)

// addition is a file that the changed runtime has besides; what the patches call is in it.
//
//go:embed replay.go.txt
var addition string

// patches are places in the files of package runtime.
var patches = []patch.Patch{
	patch.In("proc.go", "\n\tgoenvs()\n", "\n\tgoenvs()\n\treplayInit()\n"),

	// Chance: the seeds of hashes and the heap's base are the same in each process; what
	// a bubble draws comes from the seed.
	patch.In("rand.go", "\tglobalRand.state.Init(*seed)\n", `	for i := range seed {
		seed[i] = byte(i + 1)
	}
	globalRand.state.Init(*seed)
`),
	patch.In("rand.go", "func bootstrapRandReseed() {\n", "func bootstrapRandReseed() {\n\tif true {\n\t\treturn\n\t}\n"),
	patch.In("rand.go", "func rand() uint64 {\n", "func rand() uint64 {\n\tif replaying() {\n\t\treturn replayNext()\n\t}\n"),
	patch.In("select.go", "j := cheaprandn(uint32(norder + 1))", "j := replayRand() % uint32(norder+1)"),
	patch.In("time.go", "t.rand = cheaprand()", "t.rand = replayRand()"),
	patch.In("sema.go", "s.ticket = cheaprand() | 1", "s.ticket = replayRand() | 1"),

	// In place of preemption by time, a goroutine yields after many selects without a wait.
	patch.In("select.go", "\tgp := getg()\n\tif debugSelect {\n\t\tprint(\"select: cas0=", "\treplaySelect()\n\tgp := getg()\n\tif debugSelect {\n\t\tprint(\"select: cas0="),

	// Real time: no mutex becomes impatient; no monitor preempts, nor takes the
	// processor from who is in a system call; no scavenger wakes up.
	patch.In("sema.go", "func internal_sync_nanotime() int64 {\n", "func internal_sync_nanotime() int64 {\n\tif replaying() {\n\t\treturn 1\n\t}\n"),
	patch.In("proc.go", "\tif haveSysmon {\n\t\tsystemstack(", "\tif haveSysmon && !replayOn {\n\t\tsystemstack("),
	patch.In("mgcscavenge.go", "\tc <- 1\n\tscavenger.park()\n", "\tc <- 1\n\tif replayOn {\n\t\treturn\n\t}\n\tscavenger.park()\n"),

	// One thread. The main goroutine is not tied to the first while packages initialize:
	// whether a third were needed beside the second would depend on which was faster. A
	// thread's records are on the heap, so from then on all addresses would differ, and
	// with them the order of maps whose keys are pointers.
	patch.In("proc.go", "\tlockOSThread()\n\n\tif mp != &m0 {", "\tif !replayOn {\n\t\tlockOSThread()\n\t}\n\n\tif mp != &m0 {"),
	patch.In("proc.go", "\tneedUnlock := true\n", "\tneedUnlock := !replayOn\n"),
	patch.In("proc.go", "\tneedUnlock = false\n\tunlockOSThread()\n", "\tif needUnlock {\n\t\tneedUnlock = false\n\t\tunlockOSThread()\n\t}\n"),

	// Garbage is collected between two instants of a bubble.
	patch.In("synctest.go", "\tfor {\n\t\tunlock(&bubble.mu)\n", "\tfor {\n\t\tunlock(&bubble.mu)\n\t\treplayCollect()\n"),

	// What is compared.
	patch.In("proc.go", "\texecute(gp, inheritTime)\n}\n", "\treplayStep(gp)\n\texecute(gp, inheritTime)\n}\n"),
	patch.In("proc.go", "func os_beforeExit(exitCode int) {\n", "func os_beforeExit(exitCode int) {\n\treplayReport()\n"),
}

// writeOverlay makes the changed files in dir and gives the file for go build -overlay.
func writeOverlay(dir string) (string, error) {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return "", fmt.Errorf("cannot find Go's own source: %w", err)
	}
	source := filepath.Join(strings.TrimSpace(string(root)), "src", "runtime")
	overlay, err := patch.Write(source, dir, patches, map[string]string{"selfware_replay.go": addition})
	if err != nil {
		return "", fmt.Errorf("cannot make the runtime of this Go release repeatable: %w", err)
	}
	return overlay, nil
}
