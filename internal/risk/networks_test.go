package risk

import (
	"testing"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func TestOpenedNetworks(t *testing.T) {
	parse := func(ofProxy, ofDB string) tree.Spec {
		s, err := spec.Parse("", []byte("name: shop\nnetworks: {front: {}, side: {}, back: {internal: true}}\nchildren:\n"+
			"- {id: proxy, image: a, networks: ["+ofProxy+"]}\n- {id: db, image: a, networks: ["+ofDB+"]}"))
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	for _, c := range []struct {
		what          string
		before, after tree.Spec
		want          int
	}{
		{"networks are new", parse("", ""), parse("front", "back"), 0},
		{"a worker joins a network", parse("front", "back"), parse("front, back", "back"), 0},
		{"a worker is alone on default", parse("front", "side"), parse("", "side"), 0},
		{"an internal worker gets a way out", parse("front", "back"), parse("front", "back, side"), 1},
		{"a worker falls back to default", parse("", "side"), parse("", ""), 1},
	} {
		risks := Compare(Comparison{Running: c.before, Next: c.after}, TreeFileAdvisor{}).KeepHarmful()
		if len(risks) != c.want || c.want > 0 && risks[0].Code != string(NetworkOpened) {
			t.Errorf("%s: got %v, want %d risks", c.what, risks, c.want)
		}
	}
}
