package machines

import (
	"errors"
	"slices"
	"testing"
)

func TestOnlyNewMachinesGetEarlyOOM(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		f.setUpByHand(1)
		for _, m := range f.machines {
			m.extraFacts = "lacks-earlyoom=yes\n"
		}
		f.replaceStep("h3 earlyoom", errors.New("read-only file system"))
		wantSuccess(t, f.addHosts(t.Context(), "h1 h2 h3"))
		if slices.Contains(f.changes, "h1 earlyoom") || !slices.Contains(f.changes, "h2 earlyoom") || !f.machines[2].running {
			t.Errorf("the changes were %q", f.changes)
		}
		wantText(t, f.output.String(), "\nweb2 and web3 will get earlyoom", "lacks earlyoom")
	})
}
