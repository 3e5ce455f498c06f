package spec

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/rtsignal"
)

// signals lists the values of stop_signal: all signals that can end a program.
var signals = []string{"TERM", "INT", "QUIT", "HUP", "KILL", "ABRT", "USR1", "USR2", "ALRM", "PIPE", "PWR", "WINCH",
	"IO", "PROF", "VTALRM", "SYS", "TRAP", "XCPU", "XFSZ", "STKFLT"}

// capabilityNames are the names in capabilities(7), in lower case and without CAP_.
var capabilityNames = []string{"audit_control", "audit_read", "audit_write", "block_suspend", "bpf", "checkpoint_restore", "chown", "dac_override",
	"dac_read_search", "fowner", "fsetid", "ipc_lock", "ipc_owner", "kill", "lease", "linux_immutable", "mac_admin", "mac_override", "mknod",
	"net_admin", "net_bind_service", "net_broadcast", "net_raw", "perfmon", "setfcap", "setgid", "setpcap", "setuid", "sys_admin", "sys_boot",
	"sys_chroot", "sys_module", "sys_nice", "sys_pacct", "sys_ptrace", "sys_rawio", "sys_resource", "sys_time", "sys_tty_config", "syslog", "wake_alarm"}

// capabilitiesKind accepts a list of capabilities, which may be empty.
func capabilitiesKind() kind[*tree.Only] {
	return allowListKind("a list of capabilities", enumKind(capabilityNames...))
}

// pathsKind accepts a list of files and folders, which may be empty.
func pathsKind() kind[*tree.Only] { return allowListKind("a list of files and folders", textKind()) }

// allowListKind accepts a list of what is allowed. An empty list allows nothing, while a missing key sets no limit.
func allowListKind(what string, item kind[string]) kind[*tree.Only] {
	return kind[*tree.Only]{
		schema: map[string]any{"type": "array", "items": item.schema},
		read: func(r *reader, n *node) (*tree.Only, bool) {
			list, ok := readList(r, n, what, item.read)
			return &tree.Only{List: list}, ok
		},
		write: func(o *tree.Only) string {
			if o == nil {
				return ""
			}
			return cmp.Or(formatList(o.List), "[]")
		},
	}
}

// ulimitNames are the resources of setrlimit(2), in lower case and without RLIMIT_.
var ulimitNames = []string{"as", "core", "cpu", "data", "fsize", "memlock", "msgqueue", "nice", "nofile", "nproc",
	"rss", "rtprio", "rttime", "sigpending", "stack"}

// signalKind accepts a signal with or without SIG, and stores it with SIG. exampleHint is the hint for a
// value that resembles no signal.
func signalKind(exampleHint string) kind[string] {
	var long []string
	for _, s := range signals {
		long = append(long, "SIG"+s)
	}
	var words []any
	for _, s := range append(slices.Clone(signals), long...) {
		words = append(words, s)
	}
	return kind[string]{
		schema: map[string]any{"anyOf": []any{map[string]any{"enum": words}, realTimeSignalSchema()}},
		read: func(r *reader, n *node) (string, bool) {
			name := strings.TrimPrefix(n.text, "SIG")
			if n.typ == textValue && slices.Contains(signals, name) {
				return "SIG" + name, true
			}
			if name := rtsignal.Canonical(n.text); name != "" {
				return name, true
			}
			candidates := signals
			if strings.HasPrefix(strings.ToUpper(n.text), "SIG") {
				candidates = long
			}
			hint := cmp.Or(realTimeSignalHint(n), didYouMean(n.text, candidates), exampleHint)
			r.addMustBeError(n, "the name of a signal that ends a program", hint)
			return "", false
		},
		write: quoteYAML,
	}
}

func realTimeSignalSchema() map[string]any {
	return map[string]any{"type": "string", "pattern": rtsignal.Pattern}
}

// realTimeSignalHint returns a hint if n looks like an attempt to name a real-time signal, and otherwise
// "".
func realTimeSignalHint(n *node) string {
	if number, _ := strconv.Atoi(n.text); rtsignal.Name(number) != "" {
		return "write " + rtsignal.Name(number)
	}
	if strings.Contains(strings.ToUpper(n.text), "RTM") {
		return "real-time signals are SIGRTMIN to SIGRTMIN+30, or SIGRTMAX-30 to SIGRTMAX"
	}
	return ""
}

func needsKind() kind[map[string]string] {
	return dictKind("a map of labels, such as {disk: ssd}", scalarKind(), func(name string) string {
		if name == "" {
			return "a label has no name"
		}
		return ""
	})
}

func ulimitsKind() kind[map[string]tree.Limit] {
	k := dictKind("a map of limits, such as {nofile: 1024}", ulimitKind(), func(name string) string {
		if slices.Contains(ulimitNames, name) {
			return ""
		}
		hint := didYouMean(name, ulimitNames)
		if hint == "" {
			hint = "use one of " + strings.Join(ulimitNames, ", ")
		}
		return fmt.Sprintf("unknown limit %q; %s", textutil.Shorten(name, maxQuoted), hint)
	})
	k.schema["propertyNames"] = map[string]any{"enum": ulimitNames}
	return k
}

// apartFromKind accepts a child or a list of children. checker.resolveApartFrom makes the paths absolute
// later.
func apartFromKind() kind[[]string] { return listKind("a child or a list of children") }

// backoffKind accepts a map with exactly one of the keys exponential and fixed.
func backoffKind() kind[tree.Backoff] {
	k := backoffTable.asKind()
	k.schema["minProperties"], k.schema["maxProperties"] = 1, 1
	return kind[tree.Backoff]{
		schema: k.schema,
		read: func(r *reader, n *node) (tree.Backoff, bool) {
			b, ok := k.read(r, n)
			switch {
			case !ok:
			case (b.exponential == nil) == (b.fixed == nil):
				r.addError(n, "write {fixed: 1s} or {exponential: {base: 1s, max: 60s}}", "%s needs exactly one of exponential and fixed", r.key)
			case b.fixed != nil:
				return tree.Backoff{Kind: tree.Fixed, Base: *b.fixed}, true
			case b.exponential.Base > b.exponential.Max:
				r.addError(n, "", "%s: base %s is longer than max %s", r.key, formatDuration(b.exponential.Base), formatDuration(b.exponential.Max))
			default:
				b.exponential.Kind = tree.Exponential
				return *b.exponential, true
			}
			return tree.Backoff{}, false
		},
		write: func(b tree.Backoff) string {
			if b.Kind == tree.Exponential {
				return k.write(backoffDraft{exponential: &b})
			}
			return k.write(backoffDraft{fixed: &b.Base})
		},
	}
}

// restartPolicyKind accepts a restart policy whose restart limit can be reached.
func restartPolicyKind() kind[tree.RestartPolicy] {
	k := policyTable.asKind()
	read := k.read
	k.read = func(r *reader, n *node) (tree.RestartPolicy, bool) {
		p, ok := read(r, n)
		if !ok {
			return p, false
		}
		for _, key := range []string{"backoff", "max_seconds", "max_restarts"} {
			if named, given := n.get(key); given {
				n = named.value
			}
		}
		return p, r.checkRestartWindow(n, p, p.MaxRestarts)
	}
	return k
}

// oneOfKind restricts k to maps that have exactly one of keys.
func oneOfKind[V any](k kind[*V], keys []string) kind[*V] {
	read := k.read
	var choices []any
	for _, s := range keys {
		choices = append(choices, map[string]any{"required": []any{s}})
	}
	k.schema["oneOf"] = choices
	k.read = func(r *reader, n *node) (*V, bool) {
		v, ok := read(r, n)
		var given []string
		for _, s := range keys {
			if _, has := n.get(s); has {
				given = append(given, s)
			}
		}
		if n.typ == mapValue && len(given) != 1 {
			has := "none"
			if len(given) > 0 {
				has = strings.Join(given, " and ")
			}
			r.addError(n, "", "%s needs exactly one of %s; it has %s", r.key, textutil.AndList(keys), has)
			return nil, false
		}
		return v, ok && r.checkNoIntervalKeys(n)
	}
	return k
}

// checkNoIntervalKeys reports intervalKeys in a health check with notify or heartbeat, where the program
// reports by itself. It returns false if there are any.
func (r *reader) checkNoIntervalKeys(n *node) bool {
	before := len(r.errs)
	for _, told := range []string{"notify", "heartbeat"} {
		if _, has := n.get(told); !has {
			continue
		}
		for _, key := range intervalKeys {
			if p, has := n.get(key); has {
				r.addError(p.key, "leave it out", "%s has no effect with %s: the program is not checked, it reports by itself", key, told)
			}
		}
	}
	return len(r.errs) == before
}

// omitZero returns k changed to write the zero value as "", which means that the key is not set.
func omitZero[V comparable](k kind[V]) kind[V] {
	write := k.write
	k.write = func(v V) string {
		if v == *new(V) {
			return ""
		}
		return write(v)
	}
	return k
}

// trueKind accepts only true. To turn the setting off, the user leaves out the key.
func trueKind() kind[bool] {
	k := boolKind()
	read := k.read
	k = omitZero(k)
	k.schema = map[string]any{"const": true}
	k.read = func(r *reader, n *node) (bool, bool) {
		v, ok := read(r, n)
		if ok && !v {
			r.addMustBeError(n, "true", "or leave it out")
		}
		return v, ok && v
	}
	return k
}

// inBackquotes puts each name between backquotes, for documentation.
func inBackquotes(names []string) []string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = "`" + name + "`"
	}
	return quoted
}

func probeKind() kind[*tree.Probe] {
	k := oneOfKind(optionalKind(probeTable.asKind()), probeTypeKeys)
	read := k.read
	k.read = func(r *reader, n *node) (*tree.Probe, bool) {
		p, ok := read(r, n)
		if delay, given := n.get("delay"); ok && given && p.Delay >= p.StartTimeout {
			r.addError(delay.value, "raise start_timeout", "delay must be shorter than start_timeout, or the program would be killed before its first check")
			return nil, false
		}
		return p, ok
	}
	return k
}

func readinessKind() kind[*tree.Readiness] {
	return oneOfKind(optionalKind(readinessTable.asKind()), readinessTypeKeys)
}

func livenessKind() kind[*tree.Liveness] {
	return oneOfKind(optionalKind(livenessTable.asKind()), livenessTypeKeys)
}

// grpcKind accepts host:port or host:port/service.
func grpcKind() kind[string] {
	k := textKind()
	k.schema = addressSchema("^[^/]+:[0-9]+(/.+)?$")
	k.read = func(r *reader, n *node) (string, bool) {
		s, ok := readText(r, n)
		if !ok {
			return "", false
		}
		address, service, named := strings.Cut(s, "/")
		if !isValidHostPort(address) || named && service == "" {
			r.addMustBeError(n, "host:port or host:port/service, with a port from 1 to 65535", "such as 127.0.0.1:9090/shop.Cart")
			return "", false
		}
		return s, true
	}
	return k
}

// isValidHostPort reports whether s has a host and a port from 1 to 65535. Variables are allowed.
func isValidHostPort(s string) bool {
	host, port, err := net.SplitHostPort(withPlaceholderPorts(s))
	number, notNumber := strconv.ParseUint(port, 10, 16)
	return err == nil && notNumber == nil && number != 0 && host != ""
}

func hostPortKind() kind[string] {
	k := textKind()
	k.schema = addressSchema("^.+:[0-9]+$")
	k.read = func(r *reader, n *node) (string, bool) {
		s, ok := readText(r, n)
		if !ok {
			return "", false
		}
		if !isValidHostPort(s) {
			r.addMustBeError(n, "host:port with a port from 1 to 65535", "such as 127.0.0.1:6379")
			return "", false
		}
		return s, true
	}
	return k
}

func urlKind() kind[string] {
	k := textKind()
	k.schema = map[string]any{"type": "string", "pattern": "^https?://.+"}
	k.read = func(r *reader, n *node) (string, bool) {
		s, ok := readText(r, n)
		if !ok {
			return "", false
		}
		u, err := url.Parse(withPlaceholderPorts(s))
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
			r.addMustBeError(n, "a URL that begins with http:// or https:// and a host", "such as http://127.0.0.1:8080/healthz")
			return "", false
		}
		return s, true
	}
	return k
}
