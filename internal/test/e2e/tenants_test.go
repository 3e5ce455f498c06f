package e2e

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestTenantsExample follows a customer of examples/tenants.yaml from the sign-up, through sleep, to the erasure.
func TestTenantsExample(t *testing.T) {
	if _, err := exec.LookPath("busybox"); err != nil {
		t.Skip("it needs busybox")
	}
	text, err := os.ReadFile(filepath.Join(lab.Root(), "examples", "tenants.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	c := startCluster(t, 3, "lan")
	c.CLI("urls", "set", "--data", c.Nodes[0].Dir, "--ports", "17080,17443")
	c.Apply(string(text))
	expect := func(n *lab.Node, name string, status int, page string) {
		t.Helper()
		gotStatus, gotPage := fetchAtHost(t, n.IP+":17080", name+".saas.localhost")
		if gotStatus != status || status == http.StatusOK && gotPage != page {
			t.Fatalf("%s through %s: got %d and %q, want %d and %q", name, n.Name, gotStatus, gotPage, status, page)
		}
	}

	c.changeNames("add", "acme")
	c.Wait("sleep", func(s apitype.Status) string {
		if lab.Workers(s)["saas/tenants/acme"].Asleep {
			return ""
		}
		return "acme is awake"
	})
	for _, n := range c.Nodes {
		expect(n, "acme", http.StatusOK, "acme started: operator\nacme started: wake")
		expect(n, "bolt", http.StatusNotFound, "")
	}

	c.changeNames("remove", "acme", "--purge", "--yes")
	expect(c.Nodes[2], "acme", http.StatusNotFound, "")
	c.CLI("instances", "add", "--data", c.Nodes[0].Dir, "saas/tenants", "acme")
	expect(c.Nodes[0], "acme", http.StatusOK, "acme started: operator")
	if requests := c.CLI("logs", "--requests", "--data", c.Nodes[0].Dir, "saas/tenants/acme"); strings.Count(requests, "acme.saas.localhost") != 1 {
		t.Errorf("P45: want only the request of the new customer, got:\n%s", requests)
	}
}

// fetchAtHost requests the front page of a host from the node at address.
func fetchAtHost(t *testing.T, address, host string) (status int, page string) {
	t.Helper()
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address, nil)
	request.Host, request.Close = host, true
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer.StatusCode, strings.TrimSpace(string(body))
}
