package apply

import (
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/lab"
)

func TestMain(m *testing.M) { lab.Main(m) }

func TestPlanAnnouncesNoRefusalForASecretThatApplySets(t *testing.T) {
	cl, err := client.New(client.Config{Socket: lab.StartCluster(t, lab.Config{Nodes: 1}).Nodes[0].Socket()})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	for secret, isRefused := range map[string]bool{"shop/key": false, "shop/k": true, "shop/key2": true} {
		plan, err := cl.Plan(t.Context(), "name: shop\nchildren: [{id: a, run: ./a, env: {KEY: {secret: shop/key}}}]")
		if err != nil {
			t.Fatal(err)
		}
		if omitRefusalForSecrets(&plan, []string{secret}); plan.Refusal != "" != isRefused {
			t.Errorf("apply sets %s, and the plan is %+v", secret, plan)
		}
	}
}
