package machinetest

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
)

// describeNetwork lists all that a node may change in the network of its machine.
const describeNetwork = `ip -br link | cut -d ' ' -f 1; ip -4 route show table all; nft -s list ruleset
grep -r . /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv4/conf/*/forwarding`

// networkTree has a server on each machine. It answers with its name and the address of its client, on a port that is not declared.
const networkTree = `name: pair
children:
  - {id: one, nodes: [n1], image: "docker-archive:tiny.tar", run: httpd -f -p 8000 -h /www, grace: 1s}
  - {id: two, nodes: [n2], image: "docker-archive:tiny.tar", run: httpd -f -p 8000 -h /www, grace: 1s}
`

// TestContainersReachEachOther uses the kernel's WireGuard. The second machine has Docker and ufw, which both drop forwarded packets.
func TestContainersReachEachOther(t *testing.T) {
	needMachines(t)
	machines := installCluster(t, debian12, debian13)
	n1, n2 := machines[0], machines[1]
	n2.run("apt install -y docker.io ufw && ufw allow 22/tcp && ufw allow 7400:7403/tcp && ufw allow 7400:7403/udp && ufw --force enable")
	n2.run("systemctl start docker && iptables -S FORWARD | grep -x -- '-P FORWARD DROP' && iptables -S DOCKER-USER")
	before := make(map[*machine]string)
	for _, m := range machines {
		m.run("apt install -y runc nftables && ! command -v wireguard-go")
		before[m] = m.run(describeNetwork)
	}

	answer := imagetest.File{Path: "/www/cgi-bin/who", Data: "#!/bin/sh\necho\necho $(hostname) $REMOTE_ADDR\n"}
	n1.upload(imagetest.Tiny(t, imagetest.Options{Files: []imagetest.File{answer}}).Archive(t, "example.com/tiny:1"), "tiny.tar")
	n1.writeFile("pair.yaml", networkTree)
	n1.run("selfware-node apply pair.yaml --wait --timeout 9m")
	for _, change := range []string{"true", "ufw reload", "systemctl restart docker"} {
		n2.run(change)
		waitForContainerToReach(n1, "one", "two")
		waitForContainerToReach(n1, "two", "one")
		// The container reaches a program on the other machine, through its own machine's firewall.
		n2.waitFor("a container reaches the outside after "+change, "selfware-node exec pair/two -- nc -w 20 10.0.0.1 22 </dev/null | grep SSH")
	}

	for _, m := range machines {
		m.run("test -d /sys/module/wireguard")
		m.run("systemctl stop selfware-node")
	}
	n1.expect(describeNetwork, before[n1])
	// Reloads may have reordered the rules of n2. Docker has turned forwarding on, and still needs it.
	n2.expect("{ "+describeNetwork+"; } | grep -i -e selfware -e '198[.]1[89][.]' | wc -l", "0")
	n2.expect("grep -r . /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv4/conf/*/forwarding | grep -c ':0$' || true", "0")
}

// waitForContainerToReach waits until a child of the tree pair gets an answer from another, which must see the child's address.
func waitForContainerToReach(m *machine, client, server string) {
	m.t.Helper()
	const script = `timeout 20 wget -q -O - http://%s:8000/cgi-bin/who | grep -E "^%[1]s .*\b$(hostname -i)\b"`
	m.waitFor(client+" reaches "+server, fmt.Sprintf("selfware-node exec pair/%s -- sh -c '%s'", client, fmt.Sprintf(script, server)))
}
