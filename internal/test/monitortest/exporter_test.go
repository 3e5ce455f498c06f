package monitortest

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// TestNodeExporter applies the tree file of the guide. Only its address differs, so that the test stays on loopback.
func TestNodeExporter(t *testing.T) {
	need.Root(t)
	need.Program(t, "prometheus-node-exporter")
	l := &stack{lab.NewCluster(t, lab.Config{Nodes: 1}), t.TempDir()}
	l.Form(1)
	_, section, _ := strings.Cut(l.read("../../../docs/guides/monitoring.md"), "## Run the node exporter")
	_, block, _ := strings.Cut(section, "```yaml\n")
	file, _, _ := strings.Cut(block, "```")
	address := l.Nodes[0].IP + ":9100"
	l.do(strings.NewReplacer("127.0.0.1:9100", address, ":9100", address).Replace(file), "apply", "-", "--wait", "--stable-for", "1s")
	if metrics := run(t, "", "curl", "-sf", "http://"+address+"/metrics"); !strings.Contains(metrics, "\nnode_memory_MemTotal_bytes ") {
		t.Errorf("the exporter does not see the machine:\n%s", metrics)
	}
}
