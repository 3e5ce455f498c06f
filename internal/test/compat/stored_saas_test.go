package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/view"
)

// This file checks the named pool of saas.yaml. Each instance has a volume, with its name in the file "owner" and the fencing
// token of each run in the file "fences". The name dune was removed, and the copy of its volume is stranded.

func checkNames(want ...string) func(stored) {
	return func(s stored) {
		if got := strings.Fields(s.command("instances", "list", "saas/tenants")); !slices.Equal(got, want) {
			s.T.Errorf("the pool has the names %q, want %q", got, want)
		}
	}
}

func checkTenants(s stored) {
	names := []string{"acme", "bolt", "cave"}
	checkNames(names...)(s)
	for _, name := range names {
		s.checkTenant(name)
	}
	s.checkPlanIsEmpty("saas.yaml")
}

// checkTenant checks that an instance has its own volume, and a greater fencing token than all its earlier runs.
func (s stored) checkTenant(name string) {
	s.T.Helper()
	const script = `cd $VOLUME_DATA && cat owner && LC_ALL=C sort -cu fences && test $(wc -l <fences) -gt 1`
	waitForOutput(s.Cluster, "saas/tenants/"+name, name+"\n", script)
}

// checkStrandedCopy checks that the node still has the copy, and that status tells the user so.
func checkStrandedCopy(s stored) {
	data := s.findStrandedData()
	poll.Wait(s.T, "the problem about the stranded copy", func() string {
		var overview view.Overview
		if err := lab.Get(s.Nodes[0].API()+"/v1/problems", &overview); err != nil {
			return err.Error()
		}
		isAboutCopy := func(p view.Problem) bool { return p.Kind == view.StrandedDataKept && strings.Contains(p.Cause, data) }
		if !slices.ContainsFunc(overview.Problems, isAboutCopy) {
			return fmt.Sprintf("the problems are %+v", overview.Problems)
		}
		return ""
	})
	if owner, err := os.ReadFile(filepath.Join(data, "owner")); string(owner) != "dune\n" {
		s.T.Errorf("the stranded copy has the owner %q (%v)", owner, err)
	}
}

// importStrandedCopy follows the advice of status, and adds the name again.
func importStrandedCopy(s stored) {
	runShell(s.T, fmt.Sprintf("tar -C '%s' -c . | '%s' volumes import saas/data/dune --data '%s'", s.findStrandedData(), s.Bin, s.Nodes[0].Dir))
	s.command("instances", "add", "saas/tenants", "dune", "--yes")
	s.checkTenant("dune")
}

// findStrandedData returns the folder with the data of the only retired copy.
func (s stored) findStrandedData() string {
	s.T.Helper()
	folders, err := filepath.Glob(s.Nodes[0].Dir + ".store/retired/*dune*/data")
	if len(folders) != 1 {
		s.T.Fatalf("want one stranded copy, have %q (%v)", folders, err)
	}
	return folders[0]
}
