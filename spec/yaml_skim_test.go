package spec

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestLargeAliasesAreRefusedWithoutParsing(t *testing.T) {
	const head = "name: t\nchildren:\n"
	words := strings.Repeat("x,", 350_000)
	for _, c := range []struct{ name, file, want string }{
		{"flow", head + "- {id: a, run: &r [" + words + "]}\n- {id: b, run: *r}\n- {id: c, run: *r}\n", "5:1: with its aliases written out, the file has more than 1000000 values"},
		{"block", head + "- run: &r\n" + strings.Repeat("  - x\n", 350_000) + "- run: *r\n- run: *r # last\n", "1000000 values"},
		{"bytes", head + "- run: &r [" + strings.Repeat("'0123456789',", 250_000) + "]\n- run: *r\n", "4194304 bytes"},
		{"text in a block", head + "- run: &r |\n" + strings.Repeat("    echo 0123456789\n", 190_000) + "- run: *r\n", "4194304 bytes"},
		{"merge", head + "- &a\n  id: a\n  run: [" + words + "]\n- {<<: *a, id: b}\n- id: c\n  <<: *a\n", "1000000 values"},
		{"merged keys", "a: &a {" + words + "}\nb: {<<: *a}\nc: {<<: *a}\nd: {<<: *a}\n", "merge keys add more than"},
	} {
		var err error
		data := []byte(c.file)
		allocations := testing.AllocsPerRun(1, func() { _, err = Parse("t.yaml", data) })
		if err == nil || !strings.Contains(err.Error(), c.want) || allocations > 1000 {
			t.Errorf("%s: %v allocations, %.200v", c.name, allocations, err)
		}
	}
}

func TestSkimmerNeverCountsMoreThanTheParser(t *testing.T) {
	values := []string{
		"word", "null", "", `"a\x41\n"`, "'it''s'", "[a, b, [c], {}]", "{a: [b, c], d}", "{a: b, c: d}", "*m", "[*m, *m]", "[a: *m]", "{<<: *m}",
		"{<<: *m, k: x}", `{"\x6b": x, <<: *m}`, "{k, <<: *m}", "{<<: [{k: x}, *m]}", "{<<: {k: *m}, k: x}", "{&m k: x}", "[&m x, *m]",
		"\n- a\n- *m", "\n  a: b\n  'k': c\n  <<: *m", "\n  - &m a: b\n    c: d", "|\n  text: *m\n", "one\n  # comment", "one\n  two",
		">-\n    a\n\n    b\n  # comment", "\"a\\\n  b\"", "'''''''", "\n  &m a: [b, c]\n  d: e",
	}
	compared := 0
	for _, first := range values {
		for _, second := range values {
			text := fmt.Sprintf("m: &m {k: [long, long, long], l: x}\na: &a %s\nsecond: &b %s\nc: [*a, *a, *b, *m]\n", first, second)
			root, fault := buildYAML(text)
			s := skimmer{text: text}
			if s.skim() != nil || fault != nil || s.aliases.gaveUp {
				continue
			}
			compared++
			exact, skimmed := expandedSize{furthest: root}, s.aliases.open[0].current.value
			exact.add(root, 0)
			if skimmed.values > exact.values || skimmed.bytes > exact.bytes {
				t.Errorf("counted %+v instead of %+v in\n%s", skimmed.skimmedSize, exact, text)
			}
		}
	}
	if compared < 300 {
		t.Errorf("only %d files were compared", compared)
	}
}

func TestPrecheckReadsSmallSupervisors(t *testing.T) {
	file := treeWithChildren(1200, "supervisor: {}, children: [{id: w, run: a, volumes: v#}]")
	children, _ := skimYAML(file)
	if fault := precheckClusterLimits(file, children, newClusterUsage(validateLimits)); fault == nil || fault.Line != 1003 {
		t.Errorf("got %v, want an error for supervisor 1001", fault)
	}
}

func TestPrecheckCountsInstancesAndDigests(t *testing.T) {
	for keys, want := range map[string]string{"run: a, replicas: 99": "at most 100000 children", "image: a, expose: true": tooLargeMessage} {
		file := treeWithChildren(5000, keys)
		children, _ := skimYAML(file)
		if fault := precheckClusterLimits(file, children, newClusterUsage(validateLimits)); fault == nil || !strings.Contains(fault.Msg, want) {
			t.Errorf("%s: got %v", keys, fault)
		}
	}
}

func TestParseRequestChecksOnlyTheSize(t *testing.T) {
	if _, err := ParseRequest("t.yaml", []byte(treeWithChildren(2, "run: a, volumes: v#, replicas: 501"))); err != nil {
		t.Errorf("volumes are for the cluster to refuse: %v", err)
	}
	file := treeWithChildren(4100, "run: "+strings.Repeat("x", 1000)) + "- [the full parse would fail here\n"
	if _, err := ParseRequest("t.yaml", []byte(file)); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %.200v", err)
	}
}
