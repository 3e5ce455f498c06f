package spec

import "testing"

func TestBooleansHaveThreeSpellings(t *testing.T) {
	for word, want := range map[string]bool{"true": true, "True": true, "TRUE": true, "false": false, "False": false, "FALSE": false} {
		parsed, err := Parse("", []byte("name: shop\nchildren: [{id: a, image: a, read_only: "+word+"}]"))
		if err != nil || parsed.Children[0].Program.Container.ReadOnly != want {
			t.Errorf("%s: want %v, got the error %v", word, want, err)
		}
	}
}
