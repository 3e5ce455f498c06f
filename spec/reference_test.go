package spec

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/test/reference"
)

const exampleFile = `name: shop
strategy: rest_for_one
restart_policy: {max_restarts: 5, max_seconds: 60}
children:
  - id: store
    run: redis-server --port 6379
    probe: {tcp: "127.0.0.1:6379"}
  - id: web
    supervisor: {strategy: one_for_one}
    children:
      - {id: api, run: ./api --port 8080, needs: {disk: ssd}}
`

// TestReference: docs/reference/tree-file.md lists every key.
func TestReference(t *testing.T) {
	p := keyPage{describedIn: make(map[string]string), listed: make(map[keyPlace]bool),
		Page: reference.New("Tree file", "This page lists every key of a tree file, the file that you pass to `selfware-node apply`. "+
			"`selfware-node schema` prints the same information as a JSON Schema for editors.")}
	p.Add("```yaml\n" + exampleFile + "```")
	if _, err := Parse("example.yaml", []byte(exampleFile)); err != nil {
		t.Error(err)
	}
	p.Add("The file is one document in YAML or JSON. It may have anchors, `<<` and YAML's standard tags. Save it in UTF-8, or in UTF-16 " +
		"with a byte order mark. In JSON, write a character such as an emoji as it is, and not as a pair of `\\u` escapes.")
	p.Add("A *duration* is a number with a unit, such as `500ms`, `10s`, `1m30s` or `2h`.")
	section(p, "## Tree", "The keys at the top of the file.", treeTable.entries)
	p.Add("## Child\n\nAn item of `children`: a worker (`run`, `image` or `func`), a supervisor (`supervisor` and `children`), or a `pool` of workers.")
	before := len(childTable().entries)
	for _, g := range []struct {
		title, text string
		entries     []entry[draft]
	}{
		{"Kind", "What the child is.", slices.Concat(childTypeEntries(), []entry[draft]{poolEntry()}, childTable().entries[before-1:])},
		{"Files and volumes", "The program of a worker, and its data: see [Files and volumes](files.md).", shippingEntries()},
		{"Images", "A worker that runs from a container image. The other keys in this table need `image`, except `scratch`, which also works with `files`.", containerEntries()},
		{"Instances", "How many instances of a worker run.", instanceEntries()},
		{"Jobs", "A worker that runs at certain times: see [Cron jobs](../guides/cron-jobs.md).", jobEntries()},
		{"Restarts", "When the child restarts, and where.", restartEntries()},
		{"Exits", "What certain exits of a worker mean." + exitsDoc, exitEntries()},
		{"Health checks", "A worker is up once it has started (`probe` and `min_uptime`) and is ready (`readiness`).", healthCheckEntries()},
		{"Process", "How the program of a worker runs.", processEntries()},
		{"Hooks", "Commands that run beside the program, with its user, folder, environment and limits. Each is written like `run`, as a [map](#hook), or as a list of maps.", hookEntries()},
		{"Placement", "On which node a worker runs.", placementEntries()},
	} {
		section(p, "### "+g.title, g.text, g.entries)
		before -= len(g.entries)
	}
	if before != 0 {
		t.Errorf("%d keys of a child are in no group", before)
	}
	p.Add("## Maps\n\nValues that have keys of their own.")
	inner(p, policyTable)
	inner(p, backoffTable)
	inner(p, exponentialTable)
	inner(p, retryTable)
	inner(p, supervisorTable)
	inner(p, *poolTable())
	inner(p, updateTable)
	inner(p, filesTable)
	inner(p, imageTable)
	inner(p, imageInfoTable)
	inner(p, networkTable)
	inner(p, secretFileTable)
	variables := envValueTable
	variables.name = "env"
	inner(p, variables)
	inner(p, mountTable)
	inner(p, emptyScratchTable)
	inner(p, volumeTable)
	inner(p, backupTable)
	inner(p, portTable)
	inner(p, logTable)
	inner(p, logFileTable)
	inner(p, hookTable)
	inner(p, probeTable)
	inner(p, readinessTable)
	inner(p, livenessTable)
	inner(p, ulimitTable)
	inner(p, resourcesTable)
	section(p, "## Plan of faults", "The file for `selfware-node simulate --faults` is a list of maps with these keys. "+
		"Each has `at`, and exactly one of `node`, `crash`, `partition`, `leader`, `drain` and `apply`.", faultTable.entries)
	for place := range lateDefaults {
		if !p.listed[place] {
			t.Errorf("lateDefaults has %v, but the page has no such key", place)
		}
	}
	p.Check(t, "../docs/reference/tree-file.md")
}

// keyPage is a page that prints each long description once.
type keyPage struct {
	*reference.Page
	describedIn map[string]string // the heading under which each description was printed first
	listed      map[keyPlace]bool
}

// maxRepeatedWords is the length up to which a description is easier to read again than to look up.
const maxRepeatedWords = 10

// describe returns the Markdown for a description under a heading, or a link to where it stands already.
func (p keyPage) describe(heading, doc string) string {
	first, repeated := p.describedIn[doc]
	if !repeated {
		p.describedIn[doc] = heading
	}
	if !repeated || len(strings.Fields(doc)) <= maxRepeatedWords {
		return reference.Prose(doc)
	}
	return "As in [" + first + "](#" + strings.ToLower(strings.ReplaceAll(first, " ", "-")) + ")."
}

func inner[T any](p keyPage, t table[T]) { section(p, "### "+t.name, t.doc, t.entries) }

// section lists keys. What the text above them says is not repeated in each row.
func section[T any](p keyPage, title, text string, entries []entry[T]) {
	p.Add(title + "\n\n" + reference.Prose(text))
	heading := strings.TrimLeft(title, "# ")
	var rows [][]string
	var restart, others []string
	for _, e := range entries {
		doc := strings.TrimSuffix(e.doc, exitsDoc)
		if e.doc == updateDoc || e.doc == policyDoc || e.doc == resourcesTable.doc { // the section of the map has all of it
			doc = doc[:strings.Index(doc, ". ")+1]
		}
		place, usual := keyPlace{heading, e.name}, usualOf(e)
		if late, isLate := lateDefaults[place]; isLate {
			usual = late.cell()
		}
		p.listed[place] = true
		rows = append(rows, []string{"`" + e.name + "`", valueOf(e), usual, p.describe(heading, withoutLateDefaults(doc))})
		if e.restarts {
			restart = append(restart, "`"+e.name+"`")
		} else {
			others = append(others, "`"+e.name+"`")
		}
	}
	p.Table([]string{"Key", "Value", "Default", "Meaning"}, rows)
	if len(restart) > 0 {
		which := strings.Join(restart, " or ")
		if len(restart) == len(entries) {
			which = "any of these keys"
		} else if len(restart) > 2*len(others) {
			which = "any of these keys except " + textutil.AndList(others)
		}
		p.Add("A change of " + which + " restarts the worker.")
	}
}

// valueOf is what a key takes, in the words of the error for a value of another type.
func valueOf[T any](e entry[T]) string {
	r, into := &reader{key: "it", unknownKeyHint: didYouMean}, new(T)
	r.readChildren = func(r *reader, n *node) []*draft { r.addMustBeError(n, "a list of [children](#child)", ""); return nil }
	e.read(r, &node{typ: nullValue}, into)
	what := strings.TrimPrefix(strings.TrimSuffix(r.errs[0].Msg, ", not nothing"), "it must be ")
	if what == "it has no value" { // the error of scalarKind
		what = "text"
	}
	what = strings.TrimPrefix(strings.TrimPrefix(what, "a "), "an ")
	what, _, example := strings.Cut(strings.ReplaceAll(what, ", such as", " such as"), " such as")
	words, enum := strings.CutPrefix(what, "one of ")
	switch {
	case enum:
		return "`" + strings.ReplaceAll(words, ", ", "`, `") + "`"
	case e.schema["const"] == true:
		return "`true`"
	case what == "true or false", strings.Contains(what, "{"):
		return "`" + strings.ReplaceAll(what, " or ", "`, `") + "`"
	case e.name == "template":
		return "[map](#child)"
	case strings.HasPrefix(what, "map with "):
		return "[map](#" + e.name + ")"
	case len(what) >= 40:
		return strings.TrimPrefix(exampleOf(e), ", ")
	case what == "text" || example || strings.Contains(what, "list of"):
		return what + exampleOf(e)
	}
	if strings.Contains(what, " to ") {
		return strings.TrimPrefix(what, "whole number from ")
	}
	return what
}

// exampleOf is the first example as a file has it.
func exampleOf[T any](e entry[T]) string {
	if len(e.examples) == 0 || e.name == "children" {
		return ""
	}
	text, _ := json.Marshal(e.examples[0])
	n, fault := readYAML(string(text))
	if fault != nil {
		panic(fault)
	}
	into := new(T)
	e.read(&reader{key: e.name}, n, into)
	return fmt.Sprintf(", such as `%s`", e.write(into))
}

func usualOf[T any](e entry[T]) string {
	into := new(T)
	e.reset(into)
	switch v := e.write(into); {
	case e.required:
		return "required"
	case v == "" || v == `""`:
		return ""
	default:
		return "`" + v + "`"
	}
}
