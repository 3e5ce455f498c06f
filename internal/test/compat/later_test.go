package compat

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/patch"
)

// next is the level of the version to come.
const next = fsm.MaxLevel + 1

// newLevel is what every change of the replicated state begins with: a level of its own.
// (In the tree itself, the digest of TestFormOfTheState changes as well.)
func newLevel() []patch.Patch {
	return []patch.Patch{
		patch.In("internal/base/release/release.go", fmt.Sprintf("\tLevel = %d\n", next-1), fmt.Sprintf("\tLevel = %d\n", next)),
		patch.In("fsm/level.go", fmt.Sprintf("%q}\n", levelName(next-1)), fmt.Sprintf("%q, %q}\n", levelName(next-1), levelName(next))),
	}
}

func levelName(level int) string { return fmt.Sprintf("level %d", level) }

// newWords say something better than before. They need no level: from level 1 on the state
// has no words in it.
func newWords() []patch.Patch {
	return []patch.Patch{patch.In("tree/message/today.go", "var Today = Catalog{\n", "var Today = Catalog{\n\t\"node.restarted\": \"node {0} has another agent\",\n")}
}

// newFields are an optional key of the tree file, and one more thing that a node tells of
// itself. Their tags say which level has them: below it, the leader refuses the one, with
// the reason, and leaves the other out.
func newFields() []patch.Patch {
	tag := fmt.Sprintf(`level:"%d"`, next)
	return []patch.Patch{
		patch.In("tree/spec.go", "\tEachNode bool `json:\"each_node,omitempty\"`\n",
			"\tEachNode bool `json:\"each_node,omitempty\"`\n\t// Note is for people.\n\tNote string `json:\"note,omitempty\" "+tag+"`\n"),
		patch.In("spec/keys_child.go", "\t\tsignificantEntry(),\n", `		significantEntry(),
		bind(entry[draft]{name: "note", field: "ChildSpec.Note", doc: "For people.", examples: []any{"ask ann"}},
			textKind(), "", func(d *draft) *string { return &d.spec.Note }),
`),
		patch.In("internal/wire/link/link.go", "\tVersion string `cbor:\"version\" json:\"version\"`\n",
			"\tVersion string `cbor:\"version\" json:\"version\"`\n\tRack    string `cbor:\"rack,omitempty\" json:\"rack,omitempty\" "+tag+"`\n"),
		patch.In("internal/node/node.go", "Profile: string(s.Profile), Version: version,\n", "Profile: string(s.Profile), Version: version, Rack: \"r1\",\n"),
	}
}

// newCommand is one that each new leader gives, and a field of the state, and so of
// snapshots, that it changes: how many leaders there were. The leader gives it from that
// level on; who applies it knows the level, since the log says so before.
func newCommand() []patch.Patch {
	return []patch.Patch{
		patch.In("fsm/command.go", "\ttypeEnd\n)", "\tTypeLeads\n\ttypeEnd\n)"),
		patch.In("fsm/command.go", "\tcase TypeEvents, ", "\tcase TypeLeads, TypeEvents, "),
		patch.In("fsm/machine.go", "\tcase TypeChecksum:\n", "\tcase TypeLeads:\n\t\ts.leaders++\n\t\treturn Result{}\n\tcase TypeChecksum:\n"),
		patch.In("fsm/machine.go", "\ntype state struct {\n", "\nfunc (v View) Leaders() int { return v.s.leaders }\n\ntype state struct {\n"),
		patch.In("fsm/machine.go", "\tlevel      int\n", "\tlevel, leaders int\n"),
		patch.In("fsm/snapshot.go", "`cbor:\"16,keyasint,omitempty\"`\n", "`cbor:\"16,keyasint,omitempty\"`\n\tLeaders int `cbor:\"100,keyasint,omitempty\"`\n"),
		patch.In("fsm/snapshot.go", "Quarantine: s.quarantine,\n", "Quarantine: s.quarantine, Leaders: s.leaders,\n"),
		patch.In("fsm/snapshot.go", "\ts.wall, s.records, s.requests = ", "\ts.leaders = snap.Leaders\n\ts.wall, s.records, s.requests = "),
		patch.In("cluster/leader.go", "\tl.probeFormer()\n", fmt.Sprintf(`	l.probeFormer()
	if l.n.level() >= %d {
		l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeLeads}})
	}
`, next)),
	}
}

// TestChangesHaveTheirPlaces: the source still has what the changes of later versions replace.
// Those versions are built by make compat alone.
func TestChangesHaveTheirPlaces(t *testing.T) {
	all := slices.Concat(newWords(), newLevel(), newFields(), newCommand())
	if _, err := patch.Write(lab.Root(), t.TempDir(), all, nil); err != nil {
		t.Error(err)
	}
}

// TestVersionToCome has a version with all of these changes lead nodes of the present version. It disturbs nobody, and they
// can restore its snapshot. What only it can do is refused until all nodes can, and then works.
func TestVersionToCome(t *testing.T) {
	needWhole(t)
	need.Program(t, "flock")
	now := presentBuild(t)
	coming := later(t, "to-come", newWords(), newLevel(), newFields(), newCommand())
	m := start(t, now, 40)
	order := m.inOrder(true)
	m.upgrade(order[0], coming)
	m.lead(order[0])
	m.check()
	m.refused(coming, noted, `"note" needs level`, order[1].Name, "older version")
	m.restore()
	m.check()
	m.upgrade(order[1], coming)
	m.notFinished(coming, order[2].Name+" runs an older version")
	m.upgrade(order[2], coming)
	m.refused(coming, noted, `"note" needs level`)
	m.finish(coming, next)
	events := m.CLI("events", "--after-index", "0", "--data", m.Nodes[0].Dir)
	if !strings.Contains(events, "has another agent") || strings.Contains(events, "has restarted") {
		t.Errorf("the events do not have the words of the build that reads them:\n%s", events)
	}
	m.lead(order[1])
	m.Apply(noted)
	m.check()
	m.staysBeside(order[2], now)
}

// noted uses the new key.
const noted = "{name: noted, children: [{id: a, run: sleep 100000, env: MARK, note: ask ann}]}"
