package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

var errTooMany = fmt.Errorf("it has more than %d programs; split it", maxPrograms)

// notes are the comments at a tree or a child.
type notes struct {
	remarks []string // on what is carried over, but works differently
	skipped []string
}

func (n *notes) remark(format string, args ...any) {
	n.remarks = append(n.remarks, fmt.Sprintf(format, args...))
}

// skip says that a setting, or what a text names, is not carried over.
func (n *notes) skip(what any, why string) {
	n.skipped = append(n.skipped, fmt.Sprintf("%v: %s", what, why))
}

// draft is the tree that a converter fills.
type draft struct {
	notes
	name     string
	children []*child
}

func (d *draft) add(id string) *child {
	c := &child{id: id}
	d.children = append(d.children, c)
	return c
}

// isOrdered tells whether each child of the root waits for those before it.
func (d *draft) isOrdered() bool {
	return slices.ContainsFunc(d.children, func(c *child) bool { return c.awaited })
}

// arrange puts the awaited children first. The others get a supervisor of their own, so that they
// do not restart each other.
func (d *draft) arrange() {
	var first, rest []*child
	restarts := false
	for _, c := range d.children {
		if c.awaited {
			first = append(first, c)
		} else {
			rest = append(rest, c)
		}
	}
	d.children = append(first, rest...)
	for _, c := range d.children {
		temporary := c.get("restart_type") == "temporary"
		if temporary && restarts { // the restart of an earlier child would end it for good
			c.stayDown()
		}
		restarts = restarts || c.awaited && !temporary
		if !c.awaited && len(first) > 0 && len(rest) > 1 {
			c.group = "services"
		}
	}
}

// child is a worker.
type child struct {
	notes
	entry
	id      string
	group   string // the supervisor that it is in, below the root
	awaited bool   // others start only when it is up
	dormant bool   // it does not start by itself
	unfit   string // why it is left out
	// The restart policy that it asks of its supervisor; zero for the default.
	backoff tree.Backoff
	window  time.Duration
}

// entry is a line of YAML with the lines below it. An item of a list has no key.
type entry struct {
	key, value string
	below      []*entry
	from       *setting // nil for a default
}

func (e *entry) find(key string) *entry {
	if i := slices.IndexFunc(e.below, func(b *entry) bool { return b.key == key }); i >= 0 {
		return e.below[i]
	}
	return nil
}

// at returns the entry of a key below e, which is added if it is new.
func (e *entry) at(key string) *entry {
	found := e.find(key)
	if found == nil {
		found = &entry{key: key}
		e.below = append(e.below, found)
	}
	return found
}

func (e *entry) get(key string) string { return cmp.Or(e.find(key), &entry{}).value }

func (e *entry) isEmpty() bool {
	return e.value == "" && !slices.ContainsFunc(e.below, func(b *entry) bool { return !b.isEmpty() })
}

// set gives YAML to a key such as grace or limits.memory. An empty value removes the key.
func (c *child) set(key, value string, from *setting) {
	outer, inner, nested := strings.Cut(key, ".")
	e := c.at(outer)
	if nested {
		if e.from = cmp.Or(e.from, from); len(e.below) >= maxSettings {
			c.unfit = fmt.Sprintf("its %s has more than %d entries", outer, maxSettings)
			return
		}
		e = e.at(inner)
	}
	e.value, e.from = value, from
}

// push adds an item to the list of a key.
func (c *child) push(key, value string, from *setting) {
	e := c.at(key)
	e.from = cmp.Or(e.from, from)
	e.below = append(e.below, &entry{value: value, from: from})
}

// carry sets a key to the converted value of s, if there is such a setting.
func (c *child) carry(key string, s *setting, convert converter) {
	if value, ok := parse(c, s, convert); ok {
		c.set(key, value, s)
	} else if s != nil && isEssential(key) {
		c.leaveOut(s, badValue)
	}
}

// parse reads a scalar, and names it in a comment if that fails.
func parse[T any](c *child, s *setting, read func(string) (T, bool)) (value T, ok bool) {
	if s == nil {
		return value, false
	}
	if value, ok = read(s.Text); !ok || s.IsList || s.IsMap {
		c.skip(s, badValue)
		return value, false
	}
	return value, true
}

// parseOr is parse with a default.
func parseOr[T any](c *child, s *setting, read func(string) (T, bool), otherwise T) T {
	if value, ok := parse(c, s, read); ok {
		return value
	}
	return otherwise
}

func (c *child) leaveOut(what any, why string) {
	c.unfit = cmp.Or(c.unfit, fmt.Sprintf("%v: %s", what, why))
}

func (c *child) setEnv(name, value string, from *setting) {
	if name == "" {
		c.skip(from, "a variable has no name")
		return
	}
	c.set("env."+name, quote(value), from)
}

// setReplicas takes any number, also 0 and 1.
func (c *child) setReplicas(n int, from *setting) {
	if c.dormant = c.dormant || n == 0; n > 1 {
		c.set("replicas", fmt.Sprint(n), from)
	}
}

// logTo sends the output to a file, which may be a device.
func (c *child) logTo(file string, from *setting) {
	switch {
	case file == "/dev/null":
		c.set("log.to", "none", from)
	case strings.HasPrefix(file, "/dev/") || strings.HasPrefix(file, "/proc/"):
		c.skip(from, nodeKeepsLog)
	default:
		c.set("log.to", "{file: "+quote(file)+"}", from)
		c.remark("The log file is not rotated. Without log.to the node keeps the output, for selfware-node logs PATH.")
	}
}

// Reasons that several formats have.
const (
	nodeKeepsLog = "the node keeps the output: see selfware-node logs PATH, and the key log"
	oneStream    = "standard error goes where standard output goes"
	wholeGroup   = "a stop signals the whole process group, and kills what is left after grace"
	noTerminal   = "a program has no terminal and no input"
	useSecrets   = "use selfware-node secret set NAME, and the key secrets"
)

// neverGiveUp has the child start again however often it fails.
func (c *child) neverGiveUp(after time.Duration) {
	c.set("on_exhausted", "{retry_after: "+formatDuration(max(after, time.Second))+"}", nil)
}

// stayDown is for a child that is not restarted after an end of its own. Unlike a temporary child
// it comes back after a reboot, and with its siblings.
func (c *child) stayDown() {
	c.set("restart_type", "transient", nil)
	c.set("max_restarts", "0", nil)
	c.set("on_exhausted", "give_up", nil)
	c.remark("As before, it is not restarted after a crash. To change that, remove max_restarts.")
}

// finishFirst has the children after c wait until it has succeeded.
func (c *child) finishFirst() {
	c.awaited = true
	c.set("restart_type", "transient", nil)
	c.set("on_exhausted", "escalate", nil)
	*c.at("readiness") = entry{key: "readiness", value: `{exec: ["false"]}`}
	c.remark("It is never ready, so the children after it wait until it has finished.")
}

// hook is one command of a hook or of a reload.
type hook struct {
	argv                      []string
	timeout                   time.Duration
	ignoreFailure, privileged bool
}

func (h hook) String() string {
	text := "{run: " + list(h.argv)
	if h.timeout > 0 {
		text += ", timeout: " + formatDuration(h.timeout)
	}
	if h.ignoreFailure {
		text += ", ignore_failure: true"
	}
	if h.privileged {
		text += ", privileged: true"
	}
	return text + "}"
}
