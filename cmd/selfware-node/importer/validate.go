package importer

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// maxRounds limits how often a child is parsed. Each round may remove as little as one item of a list.
const maxRounds = 10

// finish turns all that a tree file cannot hold into comments, and writes the file.
func (d *draft) finish() (Result, error) {
	if len(d.children) > maxPrograms {
		return Result{}, errTooMany
	}
	d.arrange()
	d.nameChildren()
	var fit []*child
	var causes []string
	for _, c := range d.children {
		for round := 1; c.unfit == "" && c.dropRefused(); round++ {
			if round == maxRounds {
				c.leaveOut("too many of its values are refused, such as", c.skipped[len(c.skipped)-1])
			}
		}
		if c.unfit == "" {
			fit = append(fit, c)
			continue
		}
		d.skip("all of "+c.id, c.unfit)
		causes = append(causes, c.id+": "+c.unfit)
	}
	if d.children = fit; len(fit) == 0 {
		if len(causes) == 0 { // such as an include that matches nothing
			causes = d.skipped
		}
		causes = append([]string{"it has no program that can run here"}, causes[:min(len(causes), spec.MaxErrors)]...)
		return Result{}, errors.New(strings.Join(each(causes, printable), "\n  "))
	}
	p := d.render()
	if _, err := spec.Parse("the result", []byte(p.String())); err != nil {
		return Result{}, err
	}
	return Result{Text: p.String(), Skipped: p.skipped}, nil
}

// nameChildren makes the ids valid, and unique among siblings.
func (d *draft) nameChildren() {
	taken := make(map[string]bool)
	for _, c := range d.children {
		taken["/"+c.group] = true
	}
	for _, c := range d.children {
		base := identifier(c.id)
		c.id = base
		for n := 2; taken[c.group+"/"+c.id]; n++ {
			c.id = fmt.Sprintf("%.59s-%d", base, n)
		}
		taken[c.group+"/"+c.id] = true
	}
}

// manual takes the place of a schedule that cannot be carried over.
const (
	manual     = "manual"
	onlyByHand = "; until it has a schedule, only run-job starts it"
)

// isEssential tells whether a child must not run without a key: it would do so as root, or at the
// wrong time.
func isEssential(key string) bool {
	return slices.Contains([]string{"run", "user", "schedule", "time_zone"}, key)
}

// dropRefused parses a tree of c alone and removes the entries that have an error. It tells
// whether there were any.
func (c *child) dropRefused() bool {
	p := (&draft{name: "tree", children: []*child{c}}).render()
	_, err := spec.Parse("", []byte(p.String()))
	var refused spec.Errors
	if !errors.As(err, &refused) {
		return false
	}
	dropped := false
	for _, r := range refused {
		e := p.entries[min(max(r.Line, 1), len(p.entries))-1]
		if e == nil || e.isEmpty() {
			continue
		}
		what := e.key
		if e.from != nil {
			what = e.from.String()
		}
		if e == c.find("schedule") && e.value != manual {
			c.skip(what, r.Msg+onlyByHand)
			e.value = manual
			return true
		}
		if isEssential(e.key) && c.find(e.key) == e {
			c.leaveOut(what, r.Msg)
		}
		c.skip(what, r.Msg)
		e.value, e.below, dropped = "", nil, true
	}
	if !dropped {
		c.unfit = refused[0].Msg
	}
	return dropped
}

// The restart policy of a tree file that names none.
const (
	defaultRestarts = 5
	defaultWindow   = time.Minute
)

var defaultBackoff = tree.Backoff{Kind: tree.Exponential, Base: time.Second, Max: time.Minute}

func fixed(delay time.Duration) tree.Backoff {
	return tree.Backoff{Kind: tree.Fixed, Base: min(delay, forever)}
}

// policyFor returns the restart policy for some siblings, or "" for the default. It has the first
// back-off that one of them asks for, and a window in which each can use up its restarts.
func policyFor(children ...*child) string {
	var backoff tree.Backoff
	var window, waits time.Duration
	restarts := defaultRestarts
	for _, c := range children {
		if backoff = cmp.Or(backoff, c.backoff); cmp.Or(c.backoff, backoff) != backoff {
			c.skip("the restart delay of "+formatDuration(c.backoff.Base), "siblings share one back-off; give this child a supervisor of its own")
		}
		n, _ := strconv.Atoi(c.get("max_restarts"))
		restarts, window = max(restarts, min(n, tree.MaxRestarts)), max(window, c.window)
	}
	backoff = cmp.Or(backoff, defaultBackoff)
	for i := range restarts {
		waits += backoff.Duration(i)
	}
	if window = cmp.Or(window, defaultWindow); window <= waits {
		window = 2 * waits // the failing runs take time too
	}
	if backoff == defaultBackoff && window == defaultWindow {
		return ""
	}
	wait := "fixed: " + formatDuration(backoff.Base)
	if backoff.Kind == tree.Exponential {
		wait = fmt.Sprintf("exponential: {base: %s, max: %s}", formatDuration(backoff.Base), formatDuration(backoff.Max))
	}
	return fmt.Sprintf("{max_seconds: %s, backoff: {%s}}", formatDuration(min(max(window, time.Second), year)), wait)
}

func exponential(base, most time.Duration) tree.Backoff {
	return tree.Backoff{Kind: tree.Exponential, Base: min(base, most, forever), Max: min(most, forever)}
}
