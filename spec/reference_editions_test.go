package spec

import (
	"fmt"
	"strings"
	"testing"
)

// keyPlace is a key under a heading of docs/reference/tree-file.md.
type keyPlace struct{ heading, key string }

// editionDefault has the defaults of a key in both editions.
type editionDefault struct {
	edition2, edition1 string
	// isConditional is set if only some children get the default of edition 2. The others get that of edition 1.
	isConditional bool
	// file is a tree in which the defaults apply, without its edition and name. The key belongs in the place of %s.
	// It is empty if a tree does not store the default, because the node chooses it when the tree runs.
	file string
}

const (
	keyOfTree   = "children: [{id: a, run: ./a}], %s"
	keyOfChild  = "children: [{id: a, run: ./a $(NAME), env: {NAME: x}, env_file: /a.env, replicas: 2, %s}]"
	keyOfUpdate = "children: [{id: a, run: ./a}], update: {%s}"
	keyOfLog    = "children: [{id: a, run: ./a, log: {keep: 5, %s}}]"

	retryOfEdition2 = "{retry_after: 30s, max: 5m}"
)

// editionDefaults lists the keys whose default depends on the edition.
var editionDefaults = map[keyPlace]editionDefault{
	{"Tree", "on_exhausted"}:           {retryOfEdition2, "stop", false, keyOfTree},
	{"Tree", "update"}:                 {"{}", "none", false, keyOfTree},
	{"Tree", "unhealthy_when_drained"}: {"true", "false", false, ""},
	{"Instances", "rebalance"}:         {"true", "false", true, keyOfChild},
	{"Restarts", "on_exhausted"}:       {retryOfEdition2, "escalate", true, keyOfChild},
	{"Restarts", "move_after"}:         {"3", "0", true, keyOfChild},
	{"Process", "expand"}:              {"env", "ports", false, keyOfChild},
	{"Process", "env_format"}:          {"compose", "plain", false, keyOfChild},
	{"update", "auto_revert"}:          {"true", "false", false, keyOfUpdate},
	{"update", "order"}:                {"start_first", "stop_first", true, ""},
	{"port", "drain"}:                  {"5s", "100ms", false, ""},
	{"log", "max_age"}:                 {"720h", "never", false, keyOfLog},
}

// cell returns the Markdown for the column Default.
func (d editionDefault) cell() string {
	if d.isConditional {
		return fmt.Sprintf("`%s` or `%s`; edition 1: `%[2]s`", d.edition2, d.edition1)
	}
	return fmt.Sprintf("`%s`; edition 1: `%s`", d.edition2, d.edition1)
}

// sentencesAboutDefaults are in the descriptions for the schema. On the page, the column Default replaces them.
var sentencesAboutDefaults = []string{
	"The defaults on this page are those of edition 1, unless a key says otherwise.",
	"In edition 2 the default is `{retry_after: 30s, max: 5m}`.",
	"The default is `none` in edition 1 and `{}` in edition 2.",
	"The default is `true` in edition 2, and `false` otherwise.",
	"The default is `ports` in edition 1 and `env` in edition 2.",
	"The default is `plain` in edition 1 and `compose` in edition 2.",
	"In edition 2 the default is true.",
	"The default is 5s in edition 2, and 100ms in edition 1.",
	"The default is `never` in edition 1 and 720h (30 days) in edition 2.",
}

// withoutEditionDefaults removes sentencesAboutDefaults from the description of a key.
func withoutEditionDefaults(doc string) string {
	for _, sentence := range sentencesAboutDefaults {
		doc = strings.Replace(doc, " "+sentence, "", 1)
	}
	return strings.Replace(doc, "For requests to a `url` it is", "For requests to a `url` the default is", 1)
}

// TestReferenceHasTheDefaultsOfEachEdition checks that writing a listed default changes nothing in a tree, and that
// writing the default of the other edition does.
func TestReferenceHasTheDefaultsOfEachEdition(t *testing.T) {
	for place, d := range editionDefaults {
		if d.file == "" {
			continue
		}
		for edition, values := range map[int][2]string{1: {d.edition1, d.edition2}, 2: {d.edition2, d.edition1}} {
			if d.changesTree(t, edition, place.key+": "+values[0]) {
				t.Errorf("%v: the default of edition %d is not %s", place, edition, values[0])
			}
			if !d.changesTree(t, edition, place.key+": "+values[1]) {
				t.Errorf("%v: %s makes no difference in edition %d", place, values[1], edition)
			}
		}
	}
}

// changesTree reports whether d.file gives another tree with the setting than without it.
func (d editionDefault) changesTree(t *testing.T, edition int, setting string) bool {
	t.Helper()
	file := fmt.Sprintf("{edition: %d, name: shop, %s}", edition, d.file)
	without, err := Parse("without.yaml", fmt.Appendf(nil, file, ""))
	if err != nil {
		t.Fatal(err)
	}
	with, err := Parse("with.yaml", fmt.Appendf(nil, file, setting))
	if err != nil {
		t.Fatal(err)
	}
	return len(Diff(&without, &with)) > 0
}
