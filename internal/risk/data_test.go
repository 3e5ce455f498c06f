package risk

import (
	"testing"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func TestFillingInALiteralPathIsARisk(t *testing.T) {
	parse := func(subfolder string) tree.Spec {
		s, err := spec.Parse("", []byte("name: saas\nchildren: [{id: t, pool: {named: true, template: "+
			"{image: a, volumes: {homes: {path: /home, shared: true, subfolder: '"+subfolder+"'}}}}}]"))
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	literal, filled := parse("$$(SELFWARE_INSTANCE)"), parse("$(SELFWARE_INSTANCE)")
	for i, c := range []struct {
		before, after tree.Spec
		want          int
	}{{literal, filled, 1}, {filled, literal, 1}, {literal, literal, 0}, {filled, filled, 0}} {
		risks := Compare(Comparison{Running: c.before, Next: c.after, Volumes: []string{"saas/homes"}}, TreeFileAdvisor{}).KeepHarmful()
		if len(risks) != c.want || c.want > 0 && risks[0].Code != string(DataUnreachable) {
			t.Errorf("case %d: got %v, want %d risks", i, risks, c.want)
		}
	}
}
