package stoporder

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// scenario is the stop of the node n1. Each child exits 1 s after its turn has come.
type scenario struct {
	trees, running string
	hangs, leased  string        // the path of a child that never exits, and of one whose lease fails after 2 s
	limit          time.Duration // 0 = 90 s
	want           string        // path@turn, with +drain if the drain is shortened
}

func (c scenario) begin(t *testing.T) (s *Sequence, running []tree.Ref) {
	trees := make(map[string]*core.Tree)
	for text := range strings.SplitSeq(c.trees, ";") {
		parsed, err := spec.Parse("", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if trees[parsed.Name], err = core.NewTreeOn(parsed, []tree.Member{{ID: "1", Name: "n1"}}); err != nil {
			t.Fatal(err)
		}
	}
	children := make(map[tree.Ref]Child)
	for path := range strings.FieldsSeq(c.running) {
		ref := tree.Ref{Path: path}
		running = append(running, ref)
		own := trees[tree.TreeName(path)]
		child := Child{Position: own.Position(path, trees), HasLease: path == c.leased}
		if program := own.Program(path); program != nil {
			child.Grace, child.Uses = program.Grace, program.Used()
		}
		children[ref] = child
	}
	return New("n1", children), running
}

func (c scenario) check(t *testing.T) {
	s, running := c.begin(t)
	var got []string
	for m := (Moment{Running: running, Limit: cmp.Or(c.limit, 90*time.Second)}); m.Elapsed < 2*time.Minute; m.Elapsed += time.Second {
		m.IsLeaseFailing = m.Elapsed >= 2*time.Second
		for _, stop := range s.Next(m) {
			got = append(got, strings.TrimSuffix(fmt.Sprintf("%s@%v+%v", stop.Ref.Path, m.Elapsed.Seconds(), stop.Drain), "+3s"))
			m.Running = slices.DeleteFunc(m.Running, func(ref tree.Ref) bool { return ref == stop.Ref && ref.Path != c.hangs })
		}
	}
	if got := strings.Join(got, " "); got != c.want {
		t.Errorf("\ngot  %s\nwant %s", got, c.want)
	}
}

const chain = "{name: t, strategy: rest_for_one, children: [{id: a, run: x}, {id: b, run: x}, {id: c, run: x}]}"

func TestReverseOrder(t *testing.T) {
	const nested = `{name: t, strategy: rest_for_one, children: [{id: db, run: x}, {id: s, supervisor: {strategy: one_for_one}, children: [{id: free, run: x, replicas: 2},
  {id: g, supervisor: {strategy: one_for_all}, children: [{id: a, run: x}, {id: b, run: x}]}]}]}`
	const named = `{name: t, children: [{id: web, run: x, replicas: 2, starts_after: [api]}, {id: api, run: x, replicas: 2, starts_after: [migrate]},
  {id: migrate, run: x, restart_type: transient, starts_after: [db]}, {id: db, run: x}, {id: db2, run: x}]}`
	const after = chain + ";{name: u, after: [t/b, missing], children: [{id: a, run: x}]};{name: v, after: [u], children: [{id: a, run: x}]}"
	for name, c := range map[string]scenario{
		"siblings":            {trees: chain, running: "t/a t/b t/c", want: "t/c@0 t/b@1 t/a@2"},
		"a sibling elsewhere": {trees: chain, running: "t/a t/c", want: "t/c@0 t/a@1"},
		"a removed child":     {trees: chain, running: "t/a t/gone", want: "t/a@0 t/gone@0"},
		"nested": {trees: nested, running: "t/db t/s/free/1 t/s/free/2 t/s/g/a t/s/g/b",
			want: "t/s/free/1@0 t/s/free/2@0 t/s/g/b@0 t/s/g/a@1 t/db@2"},
		"starts_after":          {trees: named, running: "t/db t/db2 t/api/2 t/web/1", want: "t/db2@0 t/web/1@0 t/api/2@1 t/db@2"},
		"indirect starts_after": {trees: named, running: "t/db t/web/1", want: "t/web/1@0 t/db@1"},
		"after":                 {trees: after, running: "t/b t/c u/a v/a", want: "t/c@0 v/a@0 u/a@1 t/b@2"},
		"indirect after":        {trees: after, running: "t/a v/a", want: "v/a@0 t/a@1"},
	} {
		t.Run(name, c.check)
	}
}

func TestLimitsOfWaiting(t *testing.T) {
	for name, c := range map[string]scenario{
		"a third":         {limit: 9 * time.Second, want: "t/c@0+1.5s t/a@3+0s t/b@3+0s"},
		"at most 30 s":    {limit: 1 << 62, want: "t/c@0 t/a@30+0s t/b@30+0s"},
		"a failing lease": {leased: "t/b", want: "t/c@0 t/b@2+0s t/a@30+0s"},
	} {
		c.trees, c.running, c.hangs = chain, "t/a t/b t/c", "t/c"
		t.Run(name, c.check)
	}
}

func TestEachNodeInstancesStopLast(t *testing.T) {
	const trees = chain + `;{name: e, children: [{id: logs, run: x, each_node: true}, {id: db, run: x},
  {id: pool, run: x, each_node: true, starts_after: [db]}]}`
	for name, c := range map[string]scenario{
		"three quarters":  {running: "e/logs/n1 t/a", hangs: "t/a", limit: 80 * time.Second, want: "t/a@0 e/logs/n1@60"},
		"with a database": {running: "e/logs/n1 e/db e/pool/n1 t/a", limit: 1 << 62, want: "t/a@0 e/pool/n1@1 e/db@2 e/logs/n1@3"},
	} {
		c.trees = trees
		t.Run(name, c.check)
	}
}

func TestGraceCountsFromTheTurn(t *testing.T) {
	ref := tree.Ref{Path: "t/a"}
	s := New("n1", map[tree.Ref]Child{ref: {Grace: time.Minute}})
	if s.IsOverdue(ref, time.Hour) {
		t.Error("it is overdue before its turn")
	}
	s.Next(Moment{Running: []tree.Ref{ref}, Elapsed: time.Second, Limit: time.Hour})
	if s.IsOverdue(ref, time.Minute) || !s.IsOverdue(ref, time.Minute+time.Second) {
		t.Error("it must be overdue exactly one minute after its turn")
	}
}

func TestWaitForUsers(t *testing.T) {
	const s = time.Second
	shop := func(dbKeys string, others ...string) string {
		return "{name: t, children: [{id: db, run: x, ports: {sql: 5432}" + dbKeys + "}, " + strings.Join(others, ", ") + "]}"
	}
	const web, api = "{id: web, run: x, ports: {http: 80}, uses: {DB: db}}", "{id: api, run: x, ports: {p: 81}, uses: {DB: db}, starts_after: [db]}"
	const front, logs = "{id: front, run: x, uses: {API: api}}", "{id: logs, run: x, each_node: true"
	for name, c := range map[string]scenario{
		"a user":       {trees: shop("", web), running: "t/db t/web", want: "t/web@0 t/db@1"},
		"instances":    {trees: shop(", replicas: 2", web), running: "t/db/1 t/db/2 t/web", want: "t/web@0 t/db/1@1 t/db/2@1"},
		"another tree": {trees: shop("", web) + ";{name: u, children: [{id: a, run: x, uses: {DB: 't/db:sql'}}]}", running: "t/db u/a", want: "u/a@0 t/db@1"},
		"a job":        {trees: shop("", "{id: job, run: x, schedule: every 1h, uses: {DB: db}}"), running: "t/db t/job", want: "t/job@0 t/db@1"},

		"at most 30 s":    {trees: shop("", web), running: "t/db t/web", hangs: "t/web", want: "t/web@0 t/db@30+0s"},
		"no spare time":   {trees: shop("", web), running: "t/db t/web", limit: 8 * s, want: "t/db@0+2.666666666s t/web@0+2.666666666s"},
		"some spare time": {trees: shop(", grace: 80s", web), running: "t/db t/web", hangs: "t/web", want: "t/web@0 t/db@7"},
		"a failing lease": {trees: shop("", web), running: "t/db t/web", hangs: "t/web", leased: "t/db", want: "t/web@0 t/db@2+0s"},
		"the grace of an instance": {
			trees: shop("", web, logs+", grace: 85s}"), running: "t/db t/web t/logs/n1", hangs: "t/web", want: "t/web@0 t/db@2 t/logs/n1@68",
		},

		"a cycle":           {trees: shop(", uses: {WEB: web}", web), running: "t/db t/web", want: "t/db@0 t/web@0"},
		"peers":             {trees: shop(", replicas: 2, uses: {DB: db}", web), running: "t/db/1 t/db/2", want: "t/db/1@0 t/db/2@0"},
		"an each_node user": {trees: shop("", logs+", uses: {DB: db}}"), running: "t/db t/logs/n1", want: "t/db@0 t/logs/n1@1"},
		"a user that waits for an instance": {
			trees: shop("", web, logs+", starts_after: [web]}"), running: "t/db t/web t/logs/n1", want: "t/db@0 t/logs/n1@1 t/web@2",
		},
		"another waits for it":    {trees: shop("", api, front), running: "t/db t/api t/front", hangs: "t/front", want: "t/api@0 t/front@0 t/db@1"},
		"against the start order": {trees: shop(", starts_after: [web]", web), running: "t/db t/web", want: "t/db@0 t/web@1"},
	} {
		t.Run(name, c.check)
	}
}
