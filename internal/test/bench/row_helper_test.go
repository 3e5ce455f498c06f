package bench

import (
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"

	"github.com/selfware/selfware/internal/process/exechelper"
)

// TestHelperRunsBeforeOtherPackages keeps the restarts of row (a2) quick, without measuring time. It is in this
// package because its test binary contains a whole node, with the packages that could be initialized first.
func TestHelperRunsBeforeOtherPackages(t *testing.T) {
	const maxAllocations = 300 // about twice what os and the packages before it need
	echo, err := exec.LookPath("echo")
	if err != nil {
		t.Fatal(err)
	}
	null, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	plan := exechelper.Plan{Parent: os.Getpid(), Path: echo, NoNewPrivs: true}
	cmd := exec.Command("/proc/self/exe", exechelper.Word, plan.Encode(), "echo", "started")
	cmd.Env = []string{"GODEBUG=inittrace=1"}
	cmd.ExtraFiles = []*os.File{null, null} // the status and the environment
	out, err := cmd.CombinedOutput()
	if err != nil || !regexp.MustCompile(`(?s)init os @.*\nstarted\n$`).Match(out) {
		t.Fatalf("the helper did not execute the program: %v\n%s", err, out)
	}
	allocations := 0
	for _, line := range regexp.MustCompile(`(?m)^init (\S+) @.* (\d+) allocs$`).FindAllStringSubmatch(string(out), -1) {
		if line[1] == "unicode" {
			t.Error("the helper waits for package unicode, so it imports strings, fmt or the like")
		}
		n, _ := strconv.Atoi(line[2])
		allocations += n
	}
	if allocations == 0 || allocations > maxAllocations {
		t.Errorf("the packages before the helper make %d allocations, want 1 to %d:\n%s", allocations, maxAllocations, out)
	}
}
