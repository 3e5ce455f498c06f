package fields_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/spec"
)

func TestScopedCallerMayUseFilesAndVolumes(t *testing.T) {
	file, err := spec.Parse("shop.yaml", []byte("name: shop\nchildren: [{id: a, run: ./a, user: shop, files: ./build, volumes: data}]"))
	if err != nil {
		t.Fatal(err)
	}
	if refusals := (fields.ScopedCaller{User: "shop"}).CheckFile(&file); refusals != nil {
		t.Errorf("got %v", refusals)
	}
}

func TestRulesForContainers(t *testing.T) {
	for keys, want := range map[string]string{
		"user: root, group: wheel":              "", // they are inside the container
		"ports: {http: {at: 8080, listen: 80}}": "",
		"mounts: {/etc/app: ./conf}, volumes: {data: /data}, scratch: /tmp, hosts: {a: 192.0.2.1}": "",
		"mounts: {/etc/app: {host: /etc, read_only: true}}":                                        "has a `host` mount",

		"user: shop, network: host": "has `network: host`",
		"capabilities: [net_admin]": "has capabilities",
		"ports: {http: 80}":         "below 1024",
	} {
		file, err := spec.Parse("shop.yaml", []byte("name: shop\nchildren: [{id: a, image: app, "+keys+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		caller := fields.ScopedCaller{User: "shop"}
		for _, refusals := range [][]fields.Refusal{caller.CheckFile(&file), caller.CheckProgramRights(&file)} {
			if (refusals == nil) != (want == "") || !strings.Contains(fmt.Sprint(refusals), want) {
				t.Errorf("%s: got %v, want %q", keys, refusals, want)
			}
		}
	}
}
