package waitlist

import (
	"slices"
	"testing"
)

func TestListReusesRemovedLines(t *testing.T) {
	l, err := New()
	if err != nil {
		t.Fatal(err)
	}
	l.Add("a@1")
	l.Add("long@2")
	l.Add("b@3")
	size := l.size
	l.Remove("a@1")
	l.Remove("long@2")
	l.Remove("unknown@4")
	l.Add("c@5")
	if _, err := l.file.WriteAt([]byte("incomplete@6"), l.size); err != nil {
		t.Fatal(err)
	}
	if got := Take(l.file); !slices.Equal(got, []string{"c@5", "b@3"}) || l.size != size {
		t.Errorf("the list has %q in %d bytes, and had %d bytes before", got, l.size, size)
	}
}
