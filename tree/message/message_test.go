package message

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// reworded has words for a while that are not in the catalogs.
var reworded = Catalog{
	"greets":  "{0} greets {1q}[, {2} times][ in {place}]",
	"turned":  "{1} is greeted by {0}",
	"mute":    "nothing",
	"nothing": "",
}

type here string

func (h here) Fill(s []byte, name string, _ Catalog) []byte {
	if name == "place" {
		return append(s, h...)
	}
	return s
}

func TestWords(t *testing.T) {
	for _, c := range []struct {
		text Text
		in   Places
		want string
	}{
		{"as it is {0} [x]", nil, "as it is {0} [x]"},
		{New("greets", "ann", "bob"), nil, `ann greets "bob"`},
		{New("greets", "ann", "bob", Number(3)), here("town"), `ann greets "bob", 3 times in town`},
		{New("greets", "ann"), here(""), `ann greets ""`},
		{New("turned", "ann", "bob", "and more"), nil, "bob is greeted by ann"},
		{New("mute", "ann"), nil, "nothing"},
		{New("turned", "", New("greets", "ann", New("mute"))), nil, `ann greets "nothing" is greeted by `},
		{New("spec.id", "a"), nil, `id "a" must have 1 to 64 characters`}, // of the first catalog
		{New("of a later build", "a"), nil, "of a later build 1:a"},
	} {
		if got := string(reworded.Append(nil, c.text, c.in)); got != c.want {
			t.Errorf("%q reads %q, want %q", c.text, got, c.want)
		}
	}
}

// TestNothingFromOutsideIsAMessage: whatever a child, an operator or a file says, it reads as it
// is, alone and as an argument, however deep, and changes nothing beside it.
func TestNothingFromOutsideIsAMessage(t *testing.T) {
	piece := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{
		mark, mark + mark, mark + "mute", string(New("greets", "a", "b")), "{0}", "[", "]", "3:", " 5:hello", "\x00",
	}))
	rapid.Check(t, func(rt *rapid.T) {
		said := strings.Join(rapid.SliceOf(piece).Draw(rt, "said"), "")
		if got := reworded.Words(Plain(said)); got != said {
			rt.Fatalf("%q reads %q", said, got)
		}
		text, want := New("turned", Plain(said), "x"), "x is greeted by "+said
		for range rapid.IntRange(0, 3).Draw(rt, "deep") {
			text, want = New("turned", text, Plain(said)), said+" is greeted by "+want
		}
		if got := reworded.Words(text); got != want {
			rt.Fatalf("%q reads %q, want %q", text, got, want)
		}
	})
}

// TestBrokenMessagesRead: data that is no message of ours is shown, and breaks nothing.
func TestBrokenMessagesRead(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		whole := string(New("greets", "ann", New("turned", "bob", "cid"), Number(4)))
		cut := rapid.IntRange(0, len(whole)).Draw(rt, "cut")
		broken := whole[:cut] + rapid.String().Draw(rt, "middle") + whole[rapid.IntRange(cut, len(whole)).Draw(rt, "from"):]
		reworded.Words(Text(broken))
	})
}

func TestError(t *testing.T) {
	kind := errors.New("no")
	err := error(&Error{Kind: kind, Text: New("spec.id", Plain("x"))})
	if !errors.Is(err, kind) || err.Error() != `id "x" must have 1 to 64 characters` {
		t.Errorf("%v", err)
	}
	if got := Of(err); got != New("spec.id", "x") {
		t.Errorf("kept as %q", got)
	}
	if got := Today.Words(Of(fmt.Errorf("%swell: %w", mark, err))); got != mark+"well: "+err.Error() {
		t.Errorf("an error around it reads %q", got)
	}
}

func TestProposedCommandEndsItsFlagsBeforeADash(t *testing.T) {
	for name, want := range map[Text]string{"shop/a": "selfware-node start shop/a", "-x/a": "selfware-node start -- -x/a"} {
		if got := Today.Words(New("job.off", name)); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want %q at the end", got, want)
		}
	}
}

// TestWordingFitsEveryArgument covers messages that every new user sees, or whose numbers may be 1.
func TestWordingFitsEveryArgument(t *testing.T) {
	for text, want := range map[Text]string{
		New("level", "1"):          "the cluster is at feature level 1",
		New("level", "1", "ann"):   "the cluster is at feature level 1 (set by ann)",
		New("form.instances", "1"): "a group of instances (1 in all)",
	} {
		if got := Today.Words(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
