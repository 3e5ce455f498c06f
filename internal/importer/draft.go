package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

var errTooManyPrograms = fmt.Errorf("it has more than %d programs; split it", maxPrograms)

// notes are the comments to write at a tree or a child.
type notes struct {
	remarks []string // about settings that are carried over, but work differently
	skipped []string
	// warnings repeat the skipped settings without which a program will probably not work.
	warnings []string
	// keyOfSkipped has the notes that are errors for apply, each with the key of the Compose file by which ignore accepts it.
	keyOfSkipped map[string]string
}

func (n *notes) addRemark(format string, args ...any) {
	n.remarks = append(n.remarks, fmt.Sprintf(format, args...))
}

// noteSkipped records that something is not carried over, and why. what is a setting or a description.
func (n *notes) noteSkipped(what any, why string) {
	n.skipped = append(n.skipped, fmt.Sprintf("%v: %s", what, why))
}

// warnOfSkipped is noteSkipped for something without which the program will probably not work. key is the key of the
// Compose file by which the user can accept that.
func (n *notes) warnOfSkipped(key string, what any, why string) {
	n.noteSkipped(what, why)
	n.warnings = append(n.warnings, n.skipped[len(n.skipped)-1])
	n.markAsError(n.skipped[len(n.skipped)-1], key)
}

// noteBadValue is noteSkipped for a setting whose value cannot be used.
func (n *notes) noteBadValue(s *setting, why string) {
	n.noteSkipped(s, why)
	n.markAsError(n.skipped[len(n.skipped)-1], s.Key)
}

func (n *notes) markAsError(note, key string) {
	if n.keyOfSkipped == nil {
		n.keyOfSkipped = make(map[string]string)
	}
	n.keyOfSkipped[note] = key
}

// addWarning records a warning that has no comment of its own.
func (n *notes) addWarning(format string, args ...any) {
	n.warnings = append(n.warnings, fmt.Sprintf(format, args...))
}

// draft is the tree that a converter fills.
type draft struct {
	notes
	name     string
	children []*child
	// hasStages is true if the converter has ordered the children, and has put each into the group of its stage.
	hasStages bool
	data      *composedata.Plan // as in Result
	// afterValidation, if it is set, is called once it is known which children and keys the tree keeps.
	afterValidation func()
	// rootKeys are further keys at the top of the tree file.
	rootKeys yamlEntry
}

func (d *draft) addChild(id string) *child {
	c := &child{id: id}
	d.children = append(d.children, c)
	return c
}

// isOrdered reports whether each child of the root waits for the children before it.
func (d *draft) isOrdered() bool {
	return slices.ContainsFunc(d.children, func(c *child) bool { return c.awaited })
}

// child is a worker in the draft.
type child struct {
	notes
	yamlEntry
	id             string
	group          string     // the id of its supervisor below the root, if any
	awaited        bool       // others start only when it is up
	dormant        bool       // it does not start by itself
	leftOutBecause string     // why the child is left out; empty if it is not
	isPortable     bool       // it must not depend on the limits of this machine
	isUnneeded     bool       // leftOutBecause is no fault
	hosts          []hostName // further host names of a child with an image
	// The restart policy that the child needs from its supervisor; zero for the default.
	backoff tree.Backoff
	window  time.Duration
}

func (c *child) hasImage() bool { return c.valueOf("image") != "" }

// pathInTree returns the path of the child without the name of the tree.
func (c *child) pathInTree() string { return strings.TrimPrefix(c.group+"/"+c.id, "/") }

// yamlEntry is a line of YAML with the lines nested below it. An item of a list has no key.
type yamlEntry struct {
	key, value string
	below      []*yamlEntry
	from       *setting // nil for a default
}

func (e *yamlEntry) findKey(key string) *yamlEntry {
	if i := slices.IndexFunc(e.below, func(b *yamlEntry) bool { return b.key == key }); i >= 0 {
		return e.below[i]
	}
	return nil
}

// findOrAddKey returns the entry of a key below e, and adds it if it is missing.
func (e *yamlEntry) findOrAddKey(key string) *yamlEntry {
	found := e.findKey(key)
	if found == nil {
		found = &yamlEntry{key: key}
		e.below = append(e.below, found)
	}
	return found
}

func (e *yamlEntry) valueOf(key string) string { return cmp.Or(e.findKey(key), &yamlEntry{}).value }

func (e *yamlEntry) isEmpty() bool {
	return e.value == "" && !slices.ContainsFunc(e.below, func(b *yamlEntry) bool { return !b.isEmpty() })
}

// hasExpandableText reports whether a value at or below e has a $(NAME) or a $$(, which a node would replace.
func (e *yamlEntry) hasExpandableText() bool {
	return len(expand.Names(e.value)) > 0 || strings.Contains(e.value, "$$(") || slices.ContainsFunc(e.below, (*yamlEntry).hasExpandableText)
}

// setKey sets a key, such as grace or limits.memory, to a YAML value. An empty value removes the key.
func (c *child) setKey(key, value string, from *setting) {
	outer, inner, nested := strings.Cut(key, ".")
	e := c.findOrAddKey(outer)
	if nested {
		e.from = cmp.Or(e.from, from)
		if len(e.below) >= maxSettings {
			c.leftOutBecause = fmt.Sprintf("its %s has more than %d entries", outer, maxSettings)
			return
		}
		e = e.findOrAddKey(inner)
	}
	e.value, e.from = value, from
}

// appendToList adds an item to the list under a key, and returns that item.
func (c *child) appendToList(key, value string, from *setting) *yamlEntry {
	e := c.findOrAddKey(key)
	e.from = cmp.Or(e.from, from)
	item := &yamlEntry{value: value, from: from}
	e.below = append(e.below, item)
	return item
}

// setFromSetting sets a key to the converted value of s. It does nothing if s is nil.
func (c *child) setFromSetting(key string, s *setting, convert converter) {
	if value, ok := parseSetting(c, s, convert); ok {
		c.setKey(key, value, s)
	} else if s != nil && isEssentialKey(key) {
		c.excludeFromTree(s, badValue)
	}
}

// parseSetting parses a scalar setting. If that fails, it notes in c that the setting is skipped.
func parseSetting[T any](c *child, s *setting, read func(string) (T, bool)) (value T, ok bool) {
	if s == nil {
		return value, false
	}
	value, ok = read(s.Text)
	if !ok || s.IsList || s.IsMap {
		c.noteBadValue(s, badValue)
		return value, false
	}
	return value, true
}

// parseSettingOr is parseSetting with a default.
func parseSettingOr[T any](c *child, s *setting, read func(string) (T, bool), fallback T) T {
	if value, ok := parseSetting(c, s, read); ok {
		return value
	}
	return fallback
}

func (c *child) excludeFromTree(what any, why string) {
	c.leftOutBecause = cmp.Or(c.leftOutBecause, fmt.Sprintf("%v: %s", what, why))
}

func (c *child) setEnv(name, value string, from *setting) {
	if name == "" {
		c.noteSkipped(from, "a variable has no name")
		return
	}
	c.setKey("env."+name, yamlQuote(value), from)
}

// The values of env_format. A child with env files always gets one, because the source says how its files are read.
const (
	plainEnvFormat   = "plain"
	composeEnvFormat = "compose"
)

func (c *child) addEnvFile(path, format string, from *setting) {
	c.appendToList("env_file", yamlQuote(path), from)
	c.setKey("env_format", format, nil)
}

// keepTextLiteral lets text such as $(hostname) reach a program without an image. See escapeVariables for the others.
func (c *child) keepTextLiteral() {
	if !c.hasImage() && c.hasExpandableText() {
		c.setKey("expand", "ports", nil)
		c.addRemark("With expand: ports, $(NAME) reaches the program as it is written.")
	}
}

// setReplicas sets the number of instances. It accepts any number, including 0 and 1.
func (c *child) setReplicas(n int, from *setting) {
	c.dormant = c.dormant || n == 0
	if n > 1 {
		c.setKey("replicas", fmt.Sprint(n), from)
	}
}

// logToFile sends the output to a file, which may be a device.
func (c *child) logToFile(file string, from *setting) {
	switch {
	case file == "/dev/null":
		c.setKey("log.to", "none", from)
	case strings.HasPrefix(file, "/dev/") || strings.HasPrefix(file, "/proc/"):
		c.noteSkipped(from, nodeKeepsLog)
	default:
		c.setKey("log.to", "{file: "+yamlQuote(file)+"}", from)
		c.addRemark("The log file gets standard error too, and is not rotated. Remove log.to to let the node keep the output, and read it with selfware-node logs PATH.")
	}
}

// Reasons for skipping a setting that several formats share.
const (
	nodeKeepsLog    = "the node keeps the output: see selfware-node logs PATH, and the key log"
	oneStream       = "standard error goes where standard output goes"
	stopsWholeGroup = "a stop signals the whole process group, and kills the remaining processes after the grace period"
	noTerminal      = "a program has no terminal and no input"
	useSecrets      = "use selfware-node secret set NAME, and the key secrets"
)

// suggestSignalToFirst is for a source that sends the stop signal only to the main process. The key is not set, because
// the program behind a wrapper script would then get no signal.
func (c *child) suggestSignalToFirst(source string) {
	c.addRemark("%s sends the stop signal only to the main process. If subprocesses must finish their tasks, add stop_signal_to: first", source)
}

// retryAfter returns the value of on_exhausted that retries after a delay.
func retryAfter(delay time.Duration) string {
	return "{retry_after: " + formatDuration(max(delay, time.Second)) + "}"
}

// stayDownAfterExit keeps a child from being restarted after it exits by itself. Unlike a temporary
// child, it still comes back after a reboot if it was running, and when its siblings restart.
func (c *child) stayDownAfterExit() {
	c.setKey("restart_type", "transient", nil)
	c.setKey("max_restarts", "0", nil)
	c.setKey("on_exhausted", "give_up", nil)
	c.addRemark(staysDownRemark)
}

const staysDownRemark = "As before, it is not restarted after a crash. It returns after a reboot only if it was running. " +
	"To change that, remove max_restarts."

// mustFinishFirst makes the children after c wait until c has succeeded.
func (c *child) mustFinishFirst() {
	c.awaited = true
	c.setKey("restart_type", "transient", nil)
	*c.findOrAddKey("readiness") = yamlEntry{key: "readiness", value: `{exec: ["false"]}`}
	c.addRemark("It is never ready, so the children after it wait until it has finished.")
}

// hook is one command of a hook or of a reload.
type hook struct {
	argv                      []string
	timeout                   time.Duration
	ignoreFailure, privileged bool
	usesEntrypoint            bool
}

func (h hook) String() string {
	text := "{run: " + yamlList(h.argv)
	if h.timeout > 0 {
		text += ", timeout: " + formatDuration(h.timeout)
	}
	if h.ignoreFailure {
		text += ", ignore_failure: true"
	}
	if h.usesEntrypoint {
		text += ", with_entrypoint: true"
	}
	if h.privileged {
		text += ", privileged: true"
	}
	return text + "}"
}

// describeLeftOut says why the child is left out, and what to do if that is a fault.
func (c *child) describeLeftOut() string {
	if c.isUnneeded {
		return c.leftOutBecause
	}
	return c.leftOutBecause + "; fix that and import again"
}
