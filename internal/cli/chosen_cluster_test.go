package cli

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/remote/logins"
)

func TestNamedLogins(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", home)
	for _, name := range []string{"prod", "staging"} {
		o, _ := openOffice(t)
		o.hash.Store(hex.EncodeToString(access.Hash(name)))
		login := logins.Login{ClusterName: name, Cluster: "id-" + name, Addresses: []string{o.address}, CA: o.ca, Credential: name}
		if err := login.Save(); err != nil {
			t.Fatal(err)
		}
	}
	const change = "access add ann --role view"
	for _, step := range []struct {
		line   string
		code   int
		stderr string // must appear once; "" means that nothing may appear
	}{
		{change, 0, "Using the cluster staging.\n"},
		{change + " --cluster id-prod", 0, "Using the cluster prod.\n"},
		{"stop shop/api", 1, "Using the cluster staging.\n"}, // it connects again to look up the path
		{"nodes", 0, ""},
		{change + " --cluster prd", 2, "staging and prod"},
		{change + " --cluster=", 2, "--cluster is empty"},
		{change + " --cluster prod --data x", 2, "cannot use --cluster together"},
		{"token --rotate --cluster prod", 2, "works on a data dir"},
		{"login ssh://-V", 2, "as an SSH destination"},
		{"login prod --cluster ../x", 2, "as the name of a cluster"},
		{"login prod --cluster staging", 1, "another cluster has that name"},
		{"login prod --cluster live", 0, ""},
		{change, 0, "Using the cluster live.\n"},
		{"logout --cluster staging", 0, "current login is to the cluster live"},
		{change, 0, ""},
	} {
		r := runBinary(t, home, "", strings.Fields(step.line)...)
		if r.code != step.code || strings.Count(r.err, step.stderr) != 1 {
			t.Errorf("%s: exit code %d, want %d and %q\n%s", step.line, r.code, step.code, step.stderr, r.err)
		}
	}
	t.Setenv(flags.EnvCluster, "staging")
	if _, err := connect.ResolveTarget("", "", ""); err == nil {
		t.Error("a missing login in SELFWARE_CLUSTER falls back to the current login")
	}
	if _, err := connect.ResolveTarget("", "", "live"); err != nil {
		t.Errorf("--cluster does not override SELFWARE_CLUSTER: %v", err)
	}
}
