package bug

import (
	"os"
	"os/exec"
	"testing"
)

// TestEachSeedHasItsPlace: all seeds fit the source as it is, and compile.
func TestEachSeedHasItsPlace(t *testing.T) {
	overlay, err := Overlay("../../..", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if testing.Short() {
		t.Skip("they are compiled, but not in -short")
	}
	build := exec.Command("go", "build", "-o", os.DevNull, "-overlay", overlay, "./cmd/selfware-node")
	build.Dir = "../../.."
	if said, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
}
