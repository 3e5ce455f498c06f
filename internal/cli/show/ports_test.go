package show

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/spec"
)

func TestInstancesAreExplainedByTheirOneAddress(t *testing.T) {
	s, err := spec.Parse("shop.yaml", []byte("name: shop\nchildren:\n  - {id: page, run: [page], replicas: 3, ports: {http: 8080}}\n"))
	if err != nil {
		t.Fatal(err)
	}
	e, err := api.Explain("lan", s, "shop")
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if printClientWaits(&out, e, Style{}); strings.Count(out.String(), ":http") != 1 || !strings.Contains(out.String(), "shop/page:http") {
		t.Error(out.String())
	}
}
