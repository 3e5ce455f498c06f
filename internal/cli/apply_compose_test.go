package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestDeployGivesAdviceOnce(t *testing.T) {
	t.Parallel()
	const (
		file = `name: shop
x-selfware: {update: {min_ready: 1ms}}
services:
  web:
    image: none
    x-selfware: {image: null, expose: null, stop_signal_to: null, hosts: null, ports: {http: {at: %d, publish: %d, optional: true}}, %s}
`
		backup, pause, failover = "no backup", "note: web stops before", "If a machine is lost"
	)
	l := startLive(t, nil)
	address := regexp.MustCompile(fmt.Sprintf(`(?s)shop/web is published .* %s:%d\n.*tree shop is running`, l.Nodes[0].IP, l.Block.Port(1)))
	for _, step := range []struct {
		keys   string
		advice []string
	}{
		{"run: sleep 99, volumes: [a]", []string{backup, pause, failover}},
		{"run: sleep 99, volumes: [a]", nil},
		{"run: sleep 98, volumes: [a]", nil},
		{"run: sleep 98, volumes: [a, b]", []string{backup, failover}},
	} {
		r := runBinary(t, l.dir, fmt.Sprintf(file, l.Block.Port(0), l.Block.Port(1), step.keys), "apply", "-", "--wait", "--stable-for", "0s", "--data", l.data)
		if isChanged := !strings.Contains(r.out, "no changes"); r.code != 0 || address.MatchString(r.out) != isChanged {
			t.Errorf("%s: exit code %d; the address should come before the result: %t\n%s%s", step.keys, r.code, isChanged, r.out, r.err)
		}
		for _, advice := range []string{backup, pause, failover} {
			if want := slices.Contains(step.advice, advice); strings.Contains(r.out+r.err, advice) != want {
				t.Errorf("%s: %q should appear: %t\n%s%s", step.keys, advice, want, r.out, r.err)
			}
		}
	}
}

func TestProjectWithoutPerChildIsNotTakenForATreeFile(t *testing.T) {
	t.Parallel()
	const (
		treeFile = "name: shop\nchildren: [{id: db, run: sleep 99, volumes: [a], backup: {schedule: manual}}]"
		project  = `name: shop
x-selfware: {update: {per_child: false}}
services:
  db:
    image: none
    x-selfware: {image: null, expose: null, stop_signal_to: null, hosts: null, run: sleep 99, volumes: [a]%s}
`
	)
	l := startLive(t, nil)
	for _, step := range []struct {
		file      string
		isRefused bool
	}{
		{treeFile, false},
		{fmt.Sprintf(project, ""), true},
		{fmt.Sprintf(project, ", backup: {schedule: manual}"), false},
		{fmt.Sprintf(project, ""), false},
	} {
		r := runBinary(t, l.dir, step.file, "apply", "-", "--yes", "--data", l.data)
		if (r.code != 0) != step.isRefused || strings.Contains(r.err, "which would be lost") != step.isRefused {
			t.Fatalf("%s\nshould be refused: %t; exit code %d:\n%s%s", step.file, step.isRefused, r.code, r.out, r.err)
		}
	}
}
