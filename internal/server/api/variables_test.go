package api_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
)

const fileOfProject = "name: shop\nchildren: [{id: a, run: a}]"

func TestVariablesAreStored(t *testing.T) {
	names := []string{"OFFICE", "env_file.KEY"}
	c := newWorld(t, 2).nodes[1].client(t)
	must(c.WithVariables(names).Apply(t.Context(), "shop", fileOfProject, ""))(t)
	if got := must(c.Versions(t.Context(), "shop"))(t)[0].Variables; !slices.Equal(got, names) {
		t.Errorf("the revision has %q", got)
	}
}

func TestNamesOfVariablesAreLimitedAndHidden(t *testing.T) {
	w := newWorld(t, 1)
	c := w.nodes[0].client(t)
	if _, err := c.WithVariables([]string{strings.Repeat("A", 48<<10+1)}).Apply(t.Context(), "shop", fileOfProject, ""); err == nil {
		t.Error("names beyond the limit are accepted")
	}
	must(c.WithVariables([]string{"OFFICE", strings.Repeat("A", 48<<10-7)}).Apply(t.Context(), "shop", fileOfProject, ""))(t)
	if status, body := w.grantShop(access.View)(http.MethodGet, "/v1/trees/shop/versions", ""); status != http.StatusOK || strings.Contains(body, "OFFICE") {
		t.Errorf("the role view gets %d: %.200s", status, body)
	}
}
