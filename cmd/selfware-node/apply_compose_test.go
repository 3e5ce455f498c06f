package main

import (
	"testing"

	"github.com/selfware/selfware/api/client"
)

func TestPlanAnnouncesNoRefusalForASecretThatApplySets(t *testing.T) {
	cl, err := client.New(client.Config{API: startLive(t, nil).Nodes[0].API()})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	for secret, isRefused := range map[string]bool{"shop/key": false, "shop/k": true, "shop/key2": true} {
		plan, err := cl.Plan(t.Context(), "name: shop\nchildren: [{id: a, run: ./a, env: {KEY: {secret: shop/key}}}]")
		if err != nil {
			t.Fatal(err)
		}
		if omitRefusalForSecrets(&plan, []string{secret}); willBeRefused(plan) != isRefused {
			t.Errorf("apply sets %s, and the plan is %+v", secret, plan)
		}
	}
}
