package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// page is a tree file that is being written.
type page struct {
	lines   []string
	entries []*entry // of each line; nil where it has none
	skipped int
}

func (p *page) String() string { return strings.Join(p.lines, "\n") + "\n" }

func (p *page) line(indent int, text string, e *entry) {
	p.lines = append(p.lines, strings.Repeat("  ", indent)+text)
	p.entries = append(p.entries, e)
}

func (p *page) notes(indent int, n notes) {
	seen := make(map[string]bool)
	for i, text := range slices.Concat(n.remarks, n.skipped) {
		if seen[text] {
			continue
		}
		if seen[text] = true; i >= len(n.remarks) {
			text = "not carried over: " + text
			p.skipped++
		}
		p.line(indent, "# "+printable(text), nil)
	}
}

func (p *page) entry(indent int, e *entry) {
	switch {
	case e.isEmpty():
	case e.key == "":
		p.line(indent, "- "+e.value, e)
	default:
		p.line(indent, strings.TrimSpace(quote(e.key)+": "+e.value), e)
		for _, b := range e.below {
			p.entry(indent+1, b)
		}
	}
}

// policy writes the restart policy of a supervisor, unless it is the default.
func (p *page) policy(indent int, policy string) {
	p.entry(indent, &entry{key: "restart_policy", value: policy})
}

func (p *page) child(indent int, c *child) {
	p.line(indent, "- id: "+quote(c.id), nil)
	inner := indent + 1
	if c.dormant {
		p.line(inner, "pool:", nil)
		p.line(inner+1, "size: 0 # it does not start by itself: selfware-node scale PATH "+cmp.Or(c.get("replicas"), "1"), nil)
		p.policy(inner+1, policyFor(c))
		p.line(inner+1, "template:", nil)
		inner += 2
	}
	p.entry(inner, c.at("run"))
	for _, e := range c.below {
		if e.key != "run" && (!c.dormant || e.key != "replicas") {
			p.entry(inner, e)
		}
	}
	p.notes(indent+1, c.notes)
}

func (d *draft) render() *page {
	p, policy := new(page), policyFor(d.children...)
	p.notes(0, d.notes)
	p.line(0, "name: "+quote(d.name), nil)
	if d.isOrdered() {
		p.line(0, "strategy: rest_for_one # each child waits for those before it, and restarts when one of them does", nil)
	}
	p.policy(0, policy)
	p.line(0, "children:", nil)
	written := make(map[string]bool)
	for _, c := range d.children {
		if c.group == "" {
			p.child(1, c)
		} else if !written[c.group] {
			written[c.group] = true
			p.group(c.group, policy, d.children)
		}
	}
	return p
}

func (p *page) group(name, policy string, all []*child) {
	p.line(1, "- id: "+quote(name), nil)
	p.line(2, "supervisor:", nil)
	p.line(3, "strategy: one_for_one", nil)
	p.policy(3, policy)
	p.line(2, "children:", nil)
	for _, c := range all {
		if c.group == name {
			p.child(3, c)
		}
	}
}

// quote writes a text as YAML on one line, in the form that is easiest to read.
func quote(s string) string {
	switch {
	case matches(`^(--?|\.\.?/)?[A-Za-z/_][\w/.@%+=-]*$`, s) && !matches(`^(?i:true|false|null|yes|no|on|off|y|n|-*_.*)$`, s):
		return s
	case strings.ContainsAny(s, `"\`) && !strings.Contains(s, "'") && printable(s) == s:
		return "'" + s + "'"
	}
	return strconv.Quote(s)
}

func list(texts []string) string { return "[" + strings.Join(each(texts, quote), ", ") + "]" }

func each(texts []string, f func(string) string) (mapped []string) {
	for _, text := range texts {
		mapped = append(mapped, f(text))
	}
	return mapped
}

// printable keeps a text of the source from ending a comment, or from controlling a terminal.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, s)
}

func shorten(s string) string {
	if short := fmt.Sprintf("%.100s", s); short != s {
		return short + "…"
	}
	return s
}

// identifier makes the name of a tree or a child of any text.
func identifier(s string) string {
	if matches(`^\w[\w.-]{0,63}$`, s) {
		return s
	}
	s = strings.Trim(pattern(`[^\w.-]+`).ReplaceAllString(s, "-"), "-.")
	return cmp.Or(fmt.Sprintf("%.64s", s), "app")
}
