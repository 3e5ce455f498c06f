package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// TestRegressionViewerReadsNoOutput where a reason quotes it.
func TestRegressionViewerReadsNoOutput(t *testing.T) {
	w := closedWorld(t, 2)
	for _, quote := range []string{fmt.Sprintf("%q", "a \"b\" <c>\thunter2\\"), `"hunter2\...`} {
		w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{
			{Path: "shop/store", Epoch: w.epoch("shop/store"), Type: tree.EventCrashed, Detail: "before_start failed, and wrote " + quote},
		}})
	}
	ask := w.nodes[1].tls(t)
	for _, role := range []access.Role{access.View, access.Operate} {
		caller := w.grant(access.Grant{Name: role.String(), Role: role})
		for _, path := range []string{"/v1/status", "/v1/events", "/v1/why?path=shop/store"} {
			_, body := ask("GET", path, "", caller)
			if !json.Valid([]byte(body)) || !strings.Contains(body, "before_start failed") || strings.Contains(body, "hunter2") != (role == access.Operate) {
				t.Errorf("%s, %s: %s", role, path, body)
			}
		}
	}
}
