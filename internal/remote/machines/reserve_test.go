package machines

import "testing"

func TestAddAndUpgradeInstallTheReserve(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		c := f.setUpByHand(3)
		wantSuccess(t, f.operator.Upgrade(t.Context(), c, false))
		f.changes = nil

		f.machines[1].extraFacts = "unreserved=system.slice\n"
		for range 2 {
			wantSuccess(t, f.operator.Upgrade(t.Context(), c, false))
		}
		f.machines[2].extraFacts = "unreserved=system.slice\n"
		_, err := f.operator.Add(t.Context(), c, AddOptions{Hosts: c.Hosts})
		wantSuccess(t, err)
		f.wantChanges("h2 reserve, h3 reserve")
		wantText(t, f.output.String(), "web2 will get a memory reserve", "nothing to install", "web3 will get a memory reserve")
	})
}
