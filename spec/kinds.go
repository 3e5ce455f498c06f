package spec

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/rtsignal"
)

// signals lists the values of stop_signal: all signals that can end a program.
var signals = []string{"TERM", "INT", "QUIT", "HUP", "KILL", "ABRT", "USR1", "USR2", "ALRM", "PIPE", "PWR", "WINCH",
	"IO", "PROF", "VTALRM", "SYS", "TRAP", "XCPU", "XFSZ", "STKFLT"}

// capabilityNames are those of capabilities(7), without CAP_.
var capabilityNames = []string{"audit_control", "audit_read", "audit_write", "block_suspend", "bpf", "checkpoint_restore", "chown", "dac_override",
	"dac_read_search", "fowner", "fsetid", "ipc_lock", "ipc_owner", "kill", "lease", "linux_immutable", "mac_admin", "mac_override", "mknod",
	"net_admin", "net_bind_service", "net_broadcast", "net_raw", "perfmon", "setfcap", "setgid", "setpcap", "setuid", "sys_admin", "sys_boot",
	"sys_chroot", "sys_module", "sys_nice", "sys_pacct", "sys_ptrace", "sys_rawio", "sys_resource", "sys_time", "sys_tty_config", "syslog", "wake_alarm"}

// capabilitiesKind is a list of them; it may be empty.
func capabilitiesKind() kind[*tree.Only] {
	return onlyKind("a list of capabilities", enumKind(capabilityNames...))
}

// pathsKind is a list of files and folders; it may be empty.
func pathsKind() kind[*tree.Only] { return onlyKind("a list of files and folders", textKind()) }

// onlyKind is a list that says something even when it is empty.
func onlyKind(what string, item kind[string]) kind[*tree.Only] {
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
			return cmp.Or(writeList(o.List), "[]")
		},
	}
}

// limitNames are the resources of setrlimit(2), as ulimit names them.
var limitNames = []string{"as", "core", "cpu", "data", "fsize", "memlock", "msgqueue", "nice", "nofile", "nproc",
	"rss", "rtprio", "rttime", "sigpending", "stack"}

// signalKind accepts TERM and SIGTERM and stores the latter. such is a hint with examples.
func signalKind(such string) kind[string] {
	var long []string
	for _, s := range signals {
		long = append(long, "SIG"+s)
	}
	var words []any
	for _, s := range append(slices.Clone(signals), long...) {
		words = append(words, s)
	}
	return kind[string]{
		schema: map[string]any{"anyOf": []any{map[string]any{"enum": words}, realTimeSchema()}},
		read: func(r *reader, n *node) (string, bool) {
			name := strings.TrimPrefix(n.text, "SIG")
			if n.is == textValue && slices.Contains(signals, name) {
				return "SIG" + name, true
			}
			if name := rtsignal.Canonical(n.text); name != "" {
				return name, true
			}
			candidates := signals
			if strings.HasPrefix(strings.ToUpper(n.text), "SIG") {
				candidates = long
			}
			hint := cmp.Or(realTimeHint(n), didYouMean(n.text, candidates), such)
			r.want(n, "the name of a signal that ends a program", hint)
			return "", false
		},
		write: quote,
	}
}

func realTimeSchema() map[string]any {
	return map[string]any{"type": "string", "pattern": rtsignal.Pattern}
}

// realTimeHint helps with what is meant to be a real-time signal; it is empty for anything else.
func realTimeHint(n *node) string {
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

func limitsKind() kind[map[string]tree.Limit] {
	k := dictKind("a map of limits, such as {nofile: 1024}", limitKind(), func(name string) string {
		if slices.Contains(limitNames, name) {
			return ""
		}
		hint := didYouMean(name, limitNames)
		if hint == "" {
			hint = "use one of " + strings.Join(limitNames, ", ")
		}
		return fmt.Sprintf("unknown limit %q; %s", short(name), hint)
	})
	k.schema["propertyNames"] = map[string]any{"enum": limitNames}
	return k
}

// apartKind is a list of children; resolve makes the paths absolute.
func apartKind() kind[[]string] { return listKind("a child or a list of children") }

// backoffKind is a map with exactly one of exponential and fixed.
func backoffKind() kind[tree.Backoff] {
	k := backoffTable.kind()
	k.schema["minProperties"], k.schema["maxProperties"] = 1, 1
	return kind[tree.Backoff]{
		schema: k.schema,
		read: func(r *reader, n *node) (tree.Backoff, bool) {
			b, ok := k.read(r, n)
			switch {
			case !ok:
			case (b.exponential == nil) == (b.fixed == nil):
				r.fail(n, "write {fixed: 1s} or {exponential: {base: 1s, max: 60s}}", "%s needs exactly one of exponential and fixed", r.key)
			case b.fixed != nil:
				return tree.Backoff{Kind: tree.Fixed, Base: *b.fixed}, true
			case b.exponential.Base > b.exponential.Max:
				r.fail(n, "", "%s: base %s is longer than max %s", r.key, duration(b.exponential.Base), duration(b.exponential.Max))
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

// policyKind is a restart policy whose budget can be used up.
func policyKind() kind[tree.RestartPolicy] {
	k := policyTable.kind()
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
		return p, r.checkWindow(n, p, p.MaxRestarts)
	}
	return k
}

// oneOfKind is a map that has exactly one of some of its keys.
func oneOfKind[V any](k kind[*V], sorts []string) kind[*V] {
	read := k.read
	var choices []any
	for _, s := range sorts {
		choices = append(choices, map[string]any{"required": []any{s}})
	}
	k.schema["oneOf"] = choices
	k.read = func(r *reader, n *node) (*V, bool) {
		v, ok := read(r, n)
		var given []string
		for _, s := range sorts {
			if _, has := n.get(s); has {
				given = append(given, s)
			}
		}
		if n.is == mapValue && len(given) != 1 {
			has := "none"
			if len(given) > 0 {
				has = strings.Join(given, " and ")
			}
			r.fail(n, "", "%s needs exactly one of %s; it has %s", r.key, andList(sorts), has)
			return nil, false
		}
		return v, ok && r.rejectsIntervals(n)
	}
	return k
}

// rejectsIntervals refuses the keys that control how a program is checked if it reports by
// itself.
func (r *reader) rejectsIntervals(n *node) bool {
	before := len(r.errs)
	for _, told := range []string{"notify", "heartbeat"} {
		if _, has := n.get(told); !has {
			continue
		}
		for _, key := range intervalKeys {
			if p, has := n.get(key); has {
				r.fail(p.key, "leave it out", "%s has no effect with %s: the program is not checked, it reports by itself", key, told)
			}
		}
	}
	return len(r.errs) == before
}

// unset is a kind whose zero value means that there is none.
func unset[V comparable](k kind[V]) kind[V] {
	write := k.write
	k.write = func(v V) string {
		if v == *new(V) {
			return ""
		}
		return write(v)
	}
	return k
}

// trueKind is true: the key says it all.
func trueKind() kind[bool] {
	k := boolKind()
	read := k.read
	k = unset(k)
	k.schema = map[string]any{"const": true}
	k.read = func(r *reader, n *node) (bool, bool) {
		v, ok := read(r, n)
		if ok && !v {
			r.want(n, "true", "or leave it out")
		}
		return v, ok && v
	}
	return k
}

// inQuotes puts names between backquotes, for texts.
func inQuotes(names []string) []string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = "`" + name + "`"
	}
	return quoted
}

// andList lists names: "a, b and c".
func andList(names []string) string {
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

func probeKind() kind[*tree.Probe] { return oneOfKind(optional(probeTable.kind()), probeKinds) }

func readinessKind() kind[*tree.Readiness] {
	return oneOfKind(optional(readinessTable.kind()), readinessKinds)
}

func livenessKind() kind[*tree.Liveness] {
	return oneOfKind(optional(livenessTable.kind()), livenessKinds)
}

// grpcKind is host:port or host:port/service.
func grpcKind() kind[string] {
	k := textKind()
	k.schema = orVariable("^[^/]+:[0-9]+(/.+)?$")
	k.read = func(r *reader, n *node) (string, bool) {
		s, ok := readText(r, n)
		if !ok {
			return "", false
		}
		address, service, named := strings.Cut(s, "/")
		if !validHostPort(address) || named && service == "" {
			r.want(n, "host:port or host:port/service, with a port from 1 to 65535", "such as 127.0.0.1:9090/shop.Cart")
			return "", false
		}
		return s, true
	}
	return k
}

// validHostPort tells whether s names a host and a port.
func validHostPort(s string) bool {
	host, port, err := net.SplitHostPort(withAnyPort(s))
	number, notNumber := strconv.ParseUint(port, 10, 16)
	return err == nil && notNumber == nil && number != 0 && host != ""
}

func hostPortKind() kind[string] {
	k := textKind()
	k.schema = orVariable("^.+:[0-9]+$")
	k.read = func(r *reader, n *node) (string, bool) {
		s, ok := readText(r, n)
		if !ok {
			return "", false
		}
		if !validHostPort(s) {
			r.want(n, "host:port with a port from 1 to 65535", "such as 127.0.0.1:6379")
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
		u, err := url.Parse(withAnyPort(s))
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
			r.want(n, "a URL that begins with http:// or https:// and a host", "such as http://127.0.0.1:8080/healthz")
			return "", false
		}
		return s, true
	}
	return k
}
