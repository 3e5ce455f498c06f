package fsm

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

func raiseTo(level int) Command { return Command{Type: TypeLevel, Scale: &Scale{Size: level}} }

// TestLevelRises: once, for good, on restored machines too; the newest that this build knows
// at most.
func TestLevelRises(t *testing.T) {
	h := newHarness(t, "n1")
	if level := h.level(); level != 0 {
		t.Fatalf("a state begins at level %d", level)
	}
	h.must(raiseTo(1))
	h.refused(tree.ErrStale, raiseTo(1))
	h.refused(tree.ErrStale, raiseTo(0))
	if h.level() != 1 || h.restored().level() != 1 {
		t.Errorf("the level is %d, restored %d", h.level(), h.restored().level())
	}
	_, err := Entry{Commands: []Command{raiseTo(MaxLevel + 1)}}.Encode()
	if err == nil || !strings.Contains(err.Error(), "run a newer selfware-node") {
		t.Errorf("a level to come: %v", err)
	}
}

func (h *harness) level() (level int) {
	h.m.View(func(v View) { level = v.Level() })
	return level
}

// TestSnapshotOfALevelToCome is refused, with what to do.
func TestSnapshotOfALevelToCome(t *testing.T) {
	data, err := encMode.Marshal(snapshot{Schema: release.Schema + MaxLevel + 1})
	if err != nil {
		t.Fatal(err)
	}
	if err := New().Restore(data); err == nil || !strings.Contains(err.Error(), "run a newer selfware-node") {
		t.Errorf("restored: %v", err)
	}
}

// TestFormOfTheState: a field that is added to the stored types, or changed, changes what
// replicas hash. Commit 042555e has the digest of its types for its form, and compares with nobody
// of another. What differs since must stand behind a level that no release has yet, and be left out
// below it; then the digest here is that of the new types.
func TestFormOfTheState(t *testing.T) {
	if now := formOf(reflect.TypeFor[snapshot]()); now != "2ddf182b" || forms[0] != "f842bb55" {
		t.Errorf("the stored types have the digest %s, and level 0 has the form %s", now, forms[0])
	}
	if all := slices.Compact(slices.Sorted(slices.Values(forms[:]))); len(all) != len(forms) {
		t.Errorf("two levels have one form: %q", forms)
	}
}

// formOf digests the names, tags and types of all that a snapshot can hold.
func formOf(t reflect.Type) string {
	var b strings.Builder
	describe(&b, t, make(map[reflect.Type]bool))
	sum := sha256.Sum256([]byte(b.String()))
	return hex.EncodeToString(sum[:4])
}

func describe(b *strings.Builder, t reflect.Type, seen map[reflect.Type]bool) {
	fmt.Fprintf(b, "%s(", t.Kind())
	switch t.Kind() {
	case reflect.Map:
		describe(b, t.Key(), seen)
		describe(b, t.Elem(), seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		describe(b, t.Elem(), seen)
	case reflect.Struct:
		if seen[t] {
			break
		}
		seen[t] = true
		for f := range t.Fields() {
			if f.Tag.Get("cbor") == "-" && f.Type.Size() == 0 { // nothing of it is stored
				continue
			}
			fmt.Fprintf(b, "%s %q ", f.Name, f.Tag)
			describe(b, f.Type, seen)
		}
	}
	b.WriteByte(')')
}

// newerChild is a type as a later level has them: a field of its own, a value, itself below.
type newerChild struct {
	Name     string       `json:"name"`
	Note     string       `json:"note,omitempty" level:"2"`
	Order    newerOrder   `json:"order"`
	Children []newerChild `json:"children"`
}

type newerOrder string

func (o newerOrder) NeedsLevel() tree.Need {
	if o == "sideways" {
		return tree.Need{What: `order "sideways"`, Level: 3}
	}
	return tree.Need{}
}

// TestWhatNeedsALevel is found at any depth, by the name that its author knows.
func TestWhatNeedsALevel(t *testing.T) {
	l := findLeveledTypes(reflect.TypeFor[*newerChild]())
	c := &newerChild{Name: "a", Children: []newerChild{{Name: "b", Children: []newerChild{{Note: "x"}, {Order: "sideways"}}}}}
	var needs []tree.Need
	l.walkNeeds(reflect.ValueOf(c), func(n tree.Need, place reflect.Value) {
		needs = append(needs, n)
		if place.IsValid() {
			place.SetZero()
		}
	})
	if want := []tree.Need{{What: `"note"`, Level: 2}, {What: `order "sideways"`, Level: 3}}; !slices.Equal(needs, want) {
		t.Errorf("needs %v, not %v", needs, want)
	}
	if c.Children[0].Children[0].Note != "" {
		t.Error("what was found cannot be emptied")
	}
}

// TestTreeNeedsALevel: a key that level 0 does not know is refused below level 1, by its name.
func TestTreeNeedsALevel(t *testing.T) {
	spec := treeOf("shop", "a")
	spec.Children[0].OnExhausted = &tree.Exhausted{}
	c := applyTree(spec)
	if n := c.Needs(); n != (tree.Need{What: `"on_exhausted"`, Level: 1}) {
		t.Errorf("it needs %v", n)
	}
}

// TestLevelZeroHasAllCommands that 042555e knows: nobody is refused what worked there.
func TestLevelZeroHasAllCommands(t *testing.T) {
	c := applyTree(treeOf("shop", "a"))
	if n := c.Needs(); n != (tree.Need{}) {
		t.Errorf("a tree needs %v", n)
	}
	was := c.Tree
	if err := c.Lower(0); err != nil || c.Tree != was {
		t.Errorf("a command that needs nothing was copied (%v)", err)
	}
}

func TestImageNeedsLevel2(t *testing.T) {
	spec := treeOf("shop", "a")
	spec.Children[0].Program.Container = &tree.Container{Image: "app"}
	c := applyTree(spec)
	if n := c.Needs(); n != (tree.Need{What: `"image"`, Level: 2}) {
		t.Errorf("it needs %v", n)
	}
}
