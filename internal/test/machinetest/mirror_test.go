package machinetest

import "testing"

// TestMirrorFailsOverThroughWireGuard has two machines, so the first one runs a second node to keep the quorum.
func TestMirrorFailsOverThroughWireGuard(t *testing.T) {
	needMachines(t)
	machines := installCluster(t, debian12, debian13)
	n1, n2 := machines[0], machines[1]
	for _, m := range machines {
		m.run("apt-get install -qy --no-install-recommends drbd-utils")
	}
	n1.waitFor("both nodes can keep mirrors", "selfware-node doctor | grep 'n1, n2: it can keep mirrored volumes'")
	// Only one node of a machine can keep mirrors. n1 may take 30 seconds to notice the package, so the third node must wait.
	n1.waitFor("n1 has reserved DRBD", "lslocks --notruncate | grep selfware-mirror.lock")
	n1.run("systemd-run selfware-node join 10.0.0.1 --bind 10.0.0.1 --name third --port 7410 --data /var/lib/third --token $(selfware-node token)")
	n1.waitFor("three nodes vote", "test $(selfware-node nodes | grep -cE 'voter|leader') = 3")

	n1.writeFile("notes.yaml", "name: notes\nchildren:\n  - {id: writer, run: sleep 1d, volumes: [data], mirror: 64MiB, nodes: [n2]}\n")
	// n2 may not have noticed the package yet, so the first home can be either node.
	n1.waitFor("the tree runs", "selfware-node apply notes.yaml --wait --timeout 5m")
	n1.waitFor("the child is on n2", "selfware-node volumes | grep -E 'notes/data +n2 ' || selfware-node move notes/writer --to n2")
	n1.waitFor("n1 is in sync", "selfware-node volumes | grep -E 'notes/data +n2 +n1 +ready'")
	const inChild = "selfware-node exec notes/writer -- sh -c "
	n1.waitFor("the child has written", inChild+"'head -c 10000000 /dev/urandom >$VOLUME_DATA/noise && hostname >$VOLUME_DATA/log && sync'")
	n1.waitFor("n1 is in sync again", "selfware-node volumes | grep -E 'notes/data +n2 +n1 +ready'") // an emulated machine may miss a ping
	n1.run("test $(cat /sys/class/net/swmirror/statistics/rx_bytes) -gt 10000000")

	n2.expect("cat /proc/$(pgrep -x selfware-guard)/cgroup", "0::/")

	n2.cutPower()
	n1.waitFor("the child runs on n1", inChild+"'hostname | grep n1'")
	n1.expect(inChild+"'cat $VOLUME_DATA/log'", "n2")
	n2.powerOn()
	n2.waitForBoot()
	n1.waitFor("n2 has caught up", "selfware-node volumes | grep -E 'notes/data +n1 +n2 +ready'")
}
