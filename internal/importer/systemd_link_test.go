package importer

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// systemctl link puts a link in the search path to a file that is outside it.
func TestLinkedUnit(t *testing.T) {
	const target = "-> ../../../opt/shop/"
	for _, c := range []relatedCase{
		{"by its link", etcUnits + "a.service", map[string]string{"opt/shop/a.service": vendorUnit, etcUnits + "a.service": target + "a.service",
			etcUnits + "a.service.d/x.conf": shopUser, "opt/shop/a.service.d/y.conf": wrongUser}, []string{"run: [/vendor] user: shop"}},
		{"the name of the link counts", etcUnits + "a.service", map[string]string{"opt/shop/b.service": "[Service]\nExecStart=/own %n",
			etcUnits + "a.service": target + "b.service", etcUnits + "b.service.d/x.conf": wrongUser}, []string{"run: [/own, a.service]", "!wrong"}},
		{"the link overrides a packaged unit", libUnits + "a.service", map[string]string{libUnits + "a.service": vendorUnit,
			"opt/shop/a.service": shopUser + "ExecStart=/own", etcUnits + "a.service": target + "a.service"}, []string{"run: [/own] user: shop"}},
	} {
		c.run(t, Options{})
	}
}

func TestLinkedUnitIsImportedByItsTarget(t *testing.T) {
	config := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", config)
	units, path := filepath.Join(config, "systemd/user"), filepath.Join(t.TempDir(), "linked.service")
	must(t, os.MkdirAll(units+"/linked.service.d", 0o700))
	must(t, os.WriteFile(units+"/linked.service.d/x.conf", []byte("[Service]\nExecStart=\nExecStart=/new"), 0o600))
	must(t, os.WriteFile(path, []byte(vendorUnit), 0o600))
	must(t, os.Symlink(path, units+"/linked.service"))
	if text, _ := imported(t, path, vendorUnit, Options{}); !strings.Contains(text, "run: [/new]") {
		t.Errorf("the drop-in next to the link was not read:\n%s", text)
	}
}
