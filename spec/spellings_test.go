package spec_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/spec"
)

func TestValuesAsPeopleTypeThem(t *testing.T) {
	backup := func(schedule, keep string) string {
		return fmt.Sprintf("backup: {schedule: %q, to: /r, env: {RESTIC_PASSWORD: x}, keep: %s}", schedule, keep)
	}
	port := func(keys string) string { return "ports: {http: {at: 8080, " + keys + "}}" }
	for keys, want := range map[string]string{
		"mirror: 20G":                                 "mirror: 20GiB",
		"mirror: 20Gi":                                "mirror: 20GiB",
		"mirror: 1.5 gib":                             "mirror: 1536MiB",
		"mirror: 3gb":                                 "mirror: 3GB",
		"memory: 512m":                                "memory: 512MiB",
		"mirror: true":                                "must be a size",
		"cpu: 5M":                                     "must be a number of cores",
		"grace: 2d":                                   "as 48h",
		backup("@daily", "2w"):                        "keep: 14d,",
		backup("@daily", "1d"):                        "keep: 1d,",
		backup("@daily", "6 months"):                  "keep: 186d,",
		backup("@daily", "99999y"):                    "must be at most",
		backup("@daily", "forever"):                   "leave it out",
		backup("@daily", "6m"):                        "write `keep: 186d`",
		backup("manual", "1m"):                        "`keep: 1m`, where m means minutes",
		backup("every 1m", "6m"):                      "keep: 6m,",
		backup("0 3 * * 1-5", "2d"):                   "up to 3d pass",
		backup("0 3 31 2 *", "2d"):                    "never due",
		port("url: HTTPS://Shop.test"):                "https://shop.test",
		port("url: 'https://a.test, https://b.test'"): "as a list",
		port("url: 'https://a:b@a.test'"):             "basic_auth",
		port("url: https://a.test, redirect_from: https://b.test"): "only a host name",
		port("domain: a.test"): `did you mean "url"`,
	} {
		file, got, err := spec.Examine("shop.yaml", []byte("edition: 2\nname: shop\nchildren: [{id: a, run: ./a, volumes: data, "+keys+"}]"))
		if err != nil {
			got = err.Error()
		} else if got == "" {
			got = string(spec.Format(file))
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", keys, got, want)
		}
	}
}

func TestKeysOfOtherToolsGetASuggestion(t *testing.T) {
	for keys, want := range map[string]string{
		"children: [{depends_on: [db]}]":            `did you mean "starts_after"?`,
		"children: [{numprocs: 2}]":                 `did you mean "replicas"?`,
		"children: [{ExecStartPre: ./a}]":           `did you mean "before_start"?`,
		"children: [{backoff_strategy: fixed}]":     `did you mean "backoff" in restart_policy?`,
		"intensity: 3":                              `did you mean "max_restarts" in restart_policy?`,
		"restart_policy: {backoff_strategy: fixed}": `did you mean "backoff"?`,
		"depends_on: [db]":                          `did you mean "after"?`,
	} {
		if _, err := spec.Parse("shop.yaml", []byte("name: shop\n"+keys)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", keys, err, want)
		}
	}
}
