package spec

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// portDraft is a port in the shape of the file, where the IP address and the port number are a single
// value.
type portDraft struct {
	tree.Port
	at    portAddress
	ready portReadiness
	site  tree.Site
}

// portReadiness is a value of the port key ready.
type portReadiness string

const (
	readyHealthy   portReadiness = "healthy"
	readyListening portReadiness = "listening"
)

type portAddress struct {
	ip     string
	number int
}

var portTable = table[portDraft]{name: "port", doc: "A port on which a program accepts connections.", entries: append([]entry[portDraft]{
	bind(entry[portDraft]{name: "at", field: "Port.At", examples: []any{6379, "127.0.1.2:5432"},
		doc: "The address at which clients connect, on every node: a port on 127.0.0.1, or another loopback address with a port. " +
			"A container with a network of its own may have `listen` instead. Then other containers reach the port by name, and it takes no port of the machine."},
		portAddressKind(), portAddress{}, func(p *portDraft) *portAddress { return &p.at }),
	bind(entry[portDraft]{name: "each", field: "Port.Each", examples: []any{true},
		doc: "Gives each instance an address of its own: the first instance gets the ports in `at` and `publish`, the second gets the next higher ports, and so on."},
		boolKind(), false, func(p *portDraft) *bool { return &p.Each }),
	bind(entry[portDraft]{name: "listen", field: "Port.Listen", examples: []any{3000},
		doc: "The port on which the program itself listens, if it cannot use a port that the node chooses. Two programs with the same `listen` port never share a machine. " +
			"In a container with a network of its own, it is the port inside the container, the default is the port of `at`, and any number of containers can have the same."},
		omitZero(intKind(1, tree.MaxPort)), 0, func(p *portDraft) *int { return &p.Listen }),
	bind(entry[portDraft]{name: "optional", field: "Port.Optional", examples: []any{true},
		doc: "The program counts as started even if it does not listen on this port. The ports that `expose` adds are optional."},
		boolKind(), false, func(p *portDraft) *bool { return &p.Optional }),
	bind(entry[portDraft]{name: "publish", field: "Port.Publish", examples: []any{80},
		doc: "Port on which every node accepts connections from other machines. A container sees the address of the client, and any other program sees 198.19.255.2."},
		omitZero(intKind(1, tree.MaxPort)), 0, func(p *portDraft) *int { return &p.Publish }),
	bind(entry[portDraft]{name: "proxy", field: "Port.Proxy", examples: []any{true},
		doc: "Begins every connection with a header of the PROXY protocol, version 2, which has the address of the client."},
		boolKind(), false, func(p *portDraft) *bool { return &p.Proxy }),
	bind(entry[portDraft]{name: "protocol", field: "Port.Protocol", examples: []any{"udp"},
		doc: "The protocol of the port. `both` is TCP and UDP on the same port, as for DNS."},
		enumKind(protocolTCP, tree.ProtocolUDP, tree.ProtocolBoth), protocolTCP, func(p *portDraft) *tree.Protocol { return &p.Protocol }),
	bind(entry[portDraft]{name: "hold", field: "Port.Hold", examples: []any{"1m"},
		doc: "How long a new connection waits while the program starts or moves, up to 5m. Then it is reset. The default is 45s, with the profiles `lan` and `fast` 15s."},
		omitZero(durationKind(time.Millisecond, tree.MaxHold)), 0, func(p *portDraft) *time.Duration { return &p.Hold }),
	bind(entry[portDraft]{name: "hold_for_update", field: "Port.HoldForUpdate", examples: []any{true},
		doc: "While an update or a rollback replaces the program, a new connection waits beyond `hold`, for up to 5m."},
		boolKind(), false, func(p *portDraft) *bool { return &p.HoldForUpdate }),
	bind(entry[portDraft]{name: "drain", field: "Port.Drain", examples: []any{"30s"},
		doc: "How long a planned stop waits for connections that are in use, before `before_stop` and the stop signal. The default is 5s. For requests to a `url` it is 30s."},
		omitZero(durationKind(100*time.Millisecond, tree.MaxHold)), 0, func(p *portDraft) *time.Duration { return &p.Drain }),
	bind(entry[portDraft]{name: "ready", field: "Port.OnceListening", examples: []any{"listening"},
		doc: "When connections pass. With `healthy` they wait for the health checks. With `listening` they pass as soon as the program listens, until it has been " +
			"ready for the first time. After that they wait for the health checks too, but pass when `hold` ends."},
		enumKind(readyHealthy, readyListening), readyHealthy, func(p *portDraft) *portReadiness { return &p.ready }),
}, siteEntries()...)}

// protocolTCP is the default protocol. In a spec it is stored as an empty string.
const protocolTCP tree.Protocol = "tcp"

// portEntries returns the keys ports and uses, through which programs find each other.
func portEntries() []entry[draft] {
	return []entry[draft]{
		portsEntry(),
		bind(entry[draft]{name: "uses", workerOnly: true, restarts: true, field: "Program.Uses", examples: []any{map[string]any{"DB": "data/postgres:sql"}},
			doc: "Variables with the addresses of other children, such as DB=127.0.0.1:5432; `$(DB)` is expanded too. A child is named as in `apart_from`; " +
				"without `:NAME` its first port is meant. The program waits until there is such a port."},
			dictKind("a map of variables and children, such as {REDIS: store}", textKind(), func(name string) string {
				if !tree.ValidVariable(name) {
					return fmt.Sprintf("%q cannot be the name of the variable: use letters, digits and '_', such as REDIS", textutil.Shorten(name, maxQuoted))
				}
				return ""
			}), nil, func(d *draft) *map[string]string { return &d.program.Uses }),
	}
}

// portsEntry returns the key ports, which sets Program.Ports and ChildSpec.Sites.
func portsEntry() entry[draft] {
	k := portsKind()
	e := bind(entry[draft]{name: "ports", workerOnly: true, restarts: true, field: "Program.Ports",
		examples: []any{map[string]any{"redis": 6379}, map[string]any{"http": map[string]any{"at": 8080, "publish": 80}}},
		doc: "Ports by name, each with an address that is the same on every node, wherever the program runs (docs/guides/service-discovery.md). The program itself listens on the port " +
			"in the variable PORT_NAME; PORT holds the first port. `$(PORT)` is expanded in `run`, `env`, health checks and hooks. Without `probe`, the program has started once it listens."},
		k, nil, func(*draft) *[]portDraft { return new([]portDraft) })
	e.read = func(r *reader, n *node, d *draft) {
		if ports, ok := k.read(r, n); ok {
			d.setPortsWithSites(ports)
		}
	}
	e.write = func(d *draft) string { return k.write(d.portsWithSites()) }
	e.isDefault = func(d *draft) bool { return len(d.program.Ports) == 0 }
	e.reset = func(d *draft) { d.setPortsWithSites(nil) }
	e.keepsRunning = func(old, new *draft) bool { return slices.Equal(old.program.Ports, new.program.Ports) }
	return e
}

// unhealthyWhenDrainedEntry returns the key unhealthy_when_drained. It belongs to the tree and not to a port,
// because a change of a port restarts its child.
func unhealthyWhenDrainedEntry() entry[treeDraft] {
	return bind(entry[treeDraft]{name: "unhealthy_when_drained", field: "Spec.UnhealthyWhenDrained", examples: []any{true, false},
		doc: "Makes the health route of each published port answer 503 on a node that is drained or shutting down, so that load balancers stop using the node. " +
			"Connections through the node are still served. The default is true."},
		optionalKind(boolKind()), nil, func(t *treeDraft) **bool { return &t.spec.UnhealthyWhenDrained })
}

func portAddressKind() kind[portAddress] {
	return kind[portAddress]{
		schema: map[string]any{"anyOf": []any{intKind(1, tree.MaxPort).schema, map[string]any{"type": "string", "pattern": `^(127(\.[0-9]+){3}:)?[0-9]+$`}}},
		read: func(r *reader, n *node) (portAddress, bool) {
			ip, digits, named := strings.Cut(n.text, ":")
			if !named {
				ip, digits = tree.Localhost, ip
			}
			number, err := strconv.ParseUint(digits, 10, 16)
			if err != nil || number == 0 || !tree.ValidLoopback(ip) {
				r.addMustBeError(n, "a number from 1 to 65535, or a loopback address with one", "such as 6379 or 127.0.1.2:5432; for other machines write {at: 8080, publish: 80}")
				return portAddress{}, false
			}
			if ip == tree.Localhost {
				ip = ""
			}
			return portAddress{ip, int(number)}, true
		},
		write: func(a portAddress) string {
			switch {
			case a.ip != "":
				return quoteYAML(a.ip + ":" + strconv.Itoa(a.number))
			case a.number == 0:
				return ""
			}
			return strconv.Itoa(a.number)
		},
	}
}

// portKind accepts a port without its name: a map, or only the value of the key at.
func portKind() kind[portDraft] {
	long, at := portTable.asKind(), portAddressKind()
	return kind[portDraft]{
		schema: map[string]any{"anyOf": append(at.schema["anyOf"].([]any), long.schema)},
		read: func(r *reader, n *node) (d portDraft, ok bool) {
			if n.typ == mapValue {
				d, ok = long.read(r, n)
				ok = ok && checkSiteKeys(r, n, &d)
			} else {
				d.at, ok = at.read(r, n)
			}
			d.IP = d.at.ip
			d.At = d.at.number
			d.OnceListening = d.ready == readyListening
			if d.Protocol == protocolTCP {
				d.Protocol = ""
			}
			return d, ok
		},
		write: func(d portDraft) string {
			p := d.Port
			d.at, d.ready = portAddress{p.IP, p.At}, readyHealthy
			if p.OnceListening {
				d.ready = readyListening
			}
			if p == (tree.Port{Name: p.Name, IP: p.IP, At: p.At}) && len(d.site.URLs) == 0 {
				return at.write(d.at)
			}
			d.Protocol = cmp.Or(d.Protocol, protocolTCP)
			return long.write(d)
		},
	}
}

// portsKind accepts a map of ports by name, and keeps their order.
func portsKind() kind[[]portDraft] {
	one := portKind()
	dict := dictKind("a map of ports by name, such as {http: 8080}", one, func(name string) string {
		if !tree.ValidPortName(name) {
			return fmt.Sprintf("%q cannot be the name of a port: use 1 to 32 letters, digits, '-' and '_'", textutil.Shorten(name, maxQuoted))
		}
		if slices.Contains([]string{"at", "each", "listen", "optional", "publish", "protocol", "hold"}, name) { // later keys stay valid names
			return fmt.Sprintf("%q is a key of a port, which needs a name first: write {http: {at: 8080, publish: 80}}", name)
		}
		return ""
	})
	return kind[[]portDraft]{
		schema: dict.schema,
		read: func(r *reader, n *node) (ports []portDraft, _ bool) {
			byName, ok := dict.read(r, n)
			for _, pair := range n.pairs {
				p := byName[pair.key.text]
				p.Name = pair.key.text
				ports = append(ports, p)
			}
			return ports, ok
		},
		write: func(ports []portDraft) string {
			var parts []string
			for _, p := range ports {
				parts = append(parts, quoteYAML(p.Name)+": "+one.write(p))
			}
			if parts == nil {
				return ""
			}
			return "{" + strings.Join(parts, ", ") + "}"
		},
	}
}
