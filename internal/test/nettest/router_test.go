package nettest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.zx2c4.com/wireguard/wgctrl"

	"github.com/selfware/selfware/internal/test/lab"
)

// This file looks into the router of a node.

// findRouter returns the network namespace that the agent of a node holds, and that has an uplink.
func (s *site) findRouter(n *lab.Node) host {
	s.T.Helper()
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", s.AgentPID(n)))
	for _, file := range files {
		h := host{name: "the router of " + n.Name, namespace: file}
		if target, _ := os.Readlink(file); strings.HasPrefix(target, "net:") && h.findAddress("uplink") != "" {
			return h
		}
	}
	s.T.Fatalf("the agent of %s holds no router", n.Name)
	return host{}
}

// readMeshKey returns the public key of a node's WireGuard interface.
func (s *site) readMeshKey(n *lab.Node) (key string) {
	s.T.Helper()
	name := "mesh"
	for _, pid := range findWireGuardPrograms(n) {
		command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
		words := strings.Split(strings.TrimSuffix(string(command), "\x00"), "\x00")
		name = words[len(words)-1]
	}
	check(s.T, s.findRouter(n).enter(func() error {
		client, err := wgctrl.New()
		if err != nil {
			return err
		}
		defer client.Close()
		device, err := client.Device(name)
		if err == nil {
			key = device.PublicKey.String()
		}
		return err
	}))
	return key
}
