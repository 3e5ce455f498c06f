package machines

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// nodeSettings is the part of a node's node.json that this package needs.
type nodeSettings struct {
	ID        string `json:"id"`
	Name      string `json:"name"`
	Cluster   string `json:"cluster"`
	Bind      string `json:"bind"`
	Advertise string `json:"advertise"`
	Profile   string `json:"profile"`
	Port      int    `json:"port"`
	Bootstrap bool   `json:"bootstrap"`
}

// build is the output of `version --json`.
type build struct {
	Version string `json:"version"`
	Level   int    `json:"level"`
}

// machine is the result of scripts/inspect.sh.
type machine struct {
	host  ssh.Host
	facts map[string][]string
	// node has no ID if the machine has no node. A plan then fills in the settings that the node will get.
	node   nodeSettings
	build  build  // of the running node, or else of the installed binary
	binary string // the path in the unit; empty if there is no unit

	// sshLocal is the address at which sshd accepted the connection. sshPublic is the public address that ssh
	// connected to, if there is one. They differ if the provider translates addresses.
	sshLocal, sshPublic netip.Addr
	// changesAddress means that the plan gives the machine's existing node another address.
	changesAddress bool
}

func (m *machine) fact(key string) string { return strings.Join(m.facts[key], "\n") }
func (m *machine) hasNode() bool          { return m.node.ID != "" }
func (m *machine) isNew() bool            { return !m.hasNode() }
func (m *machine) isWorkerNode() bool     { return keys.IsWorker(m.node.ID) }
func (m *machine) startsAtBoot() bool     { return m.fact("UnitFileState") == "enabled" }
func (m *machine) isRunning() bool {
	return slices.Contains([]string{"active", "reloading"}, m.fact("ActiveState"))
}

// checkRelease returns an error if the machine has a node of a release that this one does not work with.
func (m *machine) checkRelease() error {
	if m.hasNode() && m.build.Version != "" && m.build.Level < release.PreviousLevel {
		return &release.TooOldError{Who: "node " + m.node.Name, Level: m.build.Level}
	}
	return nil
}

func (o *Operator) inspectMachine(ctx context.Context, host ssh.Host) (*machine, error) {
	output, err := o.runScript(ctx, host, "inspect", nil)
	if err != nil {
		return nil, fmt.Errorf("cannot use %w", err)
	}
	return parseMachine(host, output)
}

func parseMachine(host ssh.Host, output string) (*machine, error) {
	m := &machine{host: host, facts: make(map[string][]string)}
	for line := range strings.Lines(output) {
		key, value, _ := strings.Cut(line, "=")
		m.facts[key] = append(m.facts[key], strings.TrimSpace(value))
	}
	m.binary = m.fact("binary")
	_ = json.Unmarshal([]byte(m.fact("build")), &m.build) // a missing or broken binary has no version
	if m.facts["settings"] != nil {
		if err := json.Unmarshal([]byte(m.fact("settings")), &m.node); err != nil || m.node.ID == "" {
			return nil, fmt.Errorf("cannot use %s: its file /var/lib/selfware/node.json is damaged", host)
		}
	}
	return m, nil
}

// connectionScript runs without sudo, which would drop the variable.
const connectionScript = `echo "$SSH_CONNECTION"`

// findSSHAddresses sets m.sshLocal and m.sshPublic.
func (o *Operator) findSSHAddresses(ctx context.Context, m *machine) error {
	output, err := o.Remote.Run(ctx, m.host, ssh.Command{Script: connectionScript})
	if err != nil {
		return fmt.Errorf("cannot use %w", err)
	}
	if fields := strings.Fields(output); len(fields) == 4 {
		m.sshLocal, _ = netip.ParseAddr(fields[2]) // chooseAddresses reports it if the address is needed
	}
	if isPublic(m.sshLocal) {
		m.sshPublic = m.sshLocal
		return nil
	}
	for _, address := range o.Remote.Resolve(ctx, m.host) {
		if isPublic(address) && address.Is4() == m.sshLocal.Is4() {
			m.sshPublic = address
		}
	}
	return nil
}

// isSameMachine reports whether two destinations lead to one machine. Containers can share a boot id.
func (m *machine) isSameMachine(other *machine) bool {
	return m.fact("boot") == other.fact("boot") && slices.Equal(m.listAddresses(), other.listAddresses())
}

// describeListeners names the programs other than a node that listen on the given TCP ports.
func (m *machine) describeListeners(ports ...int) (found []string) {
	for _, port := range ports {
		for _, line := range m.facts["listener"] { // LISTEN 0 511 0.0.0.0:80 0.0.0.0:* users:(("nginx",pid=7,fd=5))
			fields, program := strings.Fields(line), "another program"
			if quoted := strings.Split(line, `"`); len(quoted) > 2 {
				program = quoted[1]
			}
			isOwnNode := m.hasNode() && (strings.HasPrefix(program, "selfware") || program == "exe")
			if len(fields) > 3 && strings.HasSuffix(fields[3], ":"+strconv.Itoa(port)) && !isOwnNode && program != probeProgram {
				found = append(found, fmt.Sprintf("%s uses port %d", program, port))
				break
			}
		}
	}
	return found
}

func selectMachines(all []*machine, keep func(*machine) bool) []*machine {
	return slices.DeleteFunc(slices.Clone(all), func(m *machine) bool { return !keep(m) })
}
