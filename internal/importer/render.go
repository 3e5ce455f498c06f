package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// treeWriter is a tree file that is being written.
type treeWriter struct {
	lines   []string
	entries []*yamlEntry // the entry of each line, or nil
	skipped int
	// volumesWithBackup are the volumes for which a backup has been suggested.
	volumesWithBackup []string
}

func (p *treeWriter) String() string { return strings.Join(p.lines, "\n") + "\n" }

func (p *treeWriter) writeLine(indent int, text string, e *yamlEntry) {
	p.lines = append(p.lines, strings.Repeat("  ", indent)+text)
	p.entries = append(p.entries, e)
}

func (p *treeWriter) writeNotes(indent int, n notes) {
	seen := make(map[string]bool)
	for i, text := range slices.Concat(n.remarks, n.skipped) {
		if seen[text] {
			continue
		}
		seen[text] = true
		if i >= len(n.remarks) {
			text = "not carried over: " + text
			p.skipped++
		}
		p.writeLine(indent, "# "+textutil.BlankUnprintable(text), nil)
	}
}

func (p *treeWriter) writeEntry(indent int, e *yamlEntry) {
	switch {
	case e.isEmpty():
	case e.key == "":
		p.writeLine(indent, "- "+e.value, e)
	default:
		p.writeLine(indent, strings.TrimSpace(yamlQuote(e.key)+": "+e.value), e)
		for _, b := range e.below {
			p.writeEntry(indent+1, b)
		}
	}
}

// writePolicy writes the restart policy of a supervisor, unless it is the default.
func (p *treeWriter) writePolicy(indent int, policy string) {
	p.writeEntry(indent, &yamlEntry{key: "restart_policy", value: policy})
}

func (p *treeWriter) writeChild(indent int, c *child) {
	p.writeLine(indent, "- id: "+yamlQuote(c.id), nil)
	inner := indent + 1
	if c.dormant {
		p.writeLine(inner, "pool:", nil)
		p.writeLine(inner+1, "size: 0 # it does not start by itself: selfware-node scale PATH "+cmp.Or(c.valueOf("replicas"), "1"), nil)
		p.writePolicy(inner+1, restartPolicyFor(c))
		p.writeLine(inner+1, "template:", nil)
		inner += 2
	}
	firstKeys := []string{"image", "entrypoint", "run"}
	for _, key := range firstKeys {
		p.writeEntry(inner, c.findOrAddKey(key))
	}
	for _, e := range c.below {
		if !slices.Contains(firstKeys, e.key) && (!c.dormant || e.key != "replicas") {
			p.writeEntry(inner, e)
		}
	}
	p.writeNotes(indent+1, c.notes)
	p.suggestBackup(inner, c)
}

// suggestBackup writes the key backup as a comment, unless the backups of earlier children would have all volumes of c.
func (p *treeWriter) suggestBackup(indent int, c *child) {
	before := len(p.volumesWithBackup)
	for _, volume := range c.findOrAddKey("volumes").below {
		if !slices.Contains(p.volumesWithBackup, volume.key) {
			p.volumesWithBackup = append(p.volumesWithBackup, volume.key)
		}
	}
	if len(p.volumesWithBackup) > before && c.findKey("backup") == nil {
		p.writeLine(indent, `# backup: {schedule: "@daily"} # copies its volumes to another node`, nil)
	}
}

func (d *draft) render() *treeWriter {
	p, policy := new(treeWriter), restartPolicyFor(d.children...)
	p.writeNotes(0, d.notes)
	p.writeLine(0, "name: "+yamlQuote(d.name), nil)
	if d.hasStages {
		p.writeLine(0, "strategy: rest_for_one # each stage starts when the stage before it is up; a child that crashes restarts alone", nil)
	} else if d.isOrdered() {
		p.writeLine(0, "strategy: rest_for_one # each child waits for the children before it, and restarts when one of them restarts", nil)
	}
	if d.rootKeys.findKey("restart_policy") == nil {
		p.writePolicy(0, policy)
	}
	for _, e := range d.rootKeys.below {
		p.writeEntry(0, e)
	}
	p.writeLine(0, "children:", nil)
	written := make(map[string]bool)
	for _, c := range d.children {
		if c.group == "" {
			p.writeChild(1, c)
		} else if !written[c.group] {
			written[c.group] = true
			p.writeGroup(c.group, policy, d.children)
		}
	}
	return p
}

func (p *treeWriter) writeGroup(name, policy string, all []*child) {
	p.writeLine(1, "- id: "+yamlQuote(name), nil)
	p.writeLine(2, "supervisor:", nil)
	p.writeLine(3, "strategy: one_for_one", nil)
	p.writePolicy(3, policy)
	p.writeLine(2, "children:", nil)
	for _, c := range all {
		if c.group == name {
			p.writeChild(3, c)
		}
	}
}

// yamlQuote returns text as a one-line YAML scalar, in the form that is easiest to read.
func yamlQuote(s string) string {
	switch {
	case matchesRegexp(`^(--?|\.\.?/)?[A-Za-z/_][\w/.@%+=-]*$`, s) && !matchesRegexp(`^(?i:true|false|null|yes|no|on|off|y|n|-*_.*)$`, s):
		return s
	case strings.ContainsAny(s, `"\`) && !strings.Contains(s, "'") && textutil.BlankUnprintable(s) == s:
		return "'" + s + "'"
	}
	return strconv.Quote(s)
}

func yamlList(texts []string) string {
	return "[" + strings.Join(mapStrings(texts, yamlQuote), ", ") + "]"
}

func mapStrings(texts []string, f func(string) string) (mapped []string) {
	for _, text := range texts {
		mapped = append(mapped, f(text))
	}
	return mapped
}

// maxQuoted is how many characters of the source a comment quotes.
const maxQuoted = 100

// toIdentifier turns any text into a valid name for a tree or a child.
func toIdentifier(s string) string {
	if matchesRegexp(`^\w[\w.-]{0,63}$`, s) {
		return s
	}
	s = strings.Trim(cachedRegexp(`[^\w.-]+`).ReplaceAllString(s, "-"), "-.")
	return cmp.Or(fmt.Sprintf("%.64s", s), "app")
}
