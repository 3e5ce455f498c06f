//go:build linux && !clientonly

package datadir

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestService(t *testing.T) {
	const unit, template = "etc/systemd/system/selfware-node.service", "usr/lib/systemd/system/selfware-node@.service"
	for _, tt := range []struct{ files, dir, start string }{
		{"", "/var/lib/selfware", "selfware-node run --data /var/lib/selfware"},
		{unit, "/var/lib/selfware", "selfware-node run --data /var/lib/selfware"}, // systemd does not run
		{"run/systemd/system/x " + unit, "/var/lib/selfware/", "systemctl start selfware-node"},
		{"run/systemd/system/x " + unit, "/var/lib/selfware-b", "selfware-node run --data /var/lib/selfware-b"},
		{"run/systemd/system/x " + unit, "/var/lib/selfware/b", "selfware-node run --data /var/lib/selfware/b"},
		{"run/systemd/system/x " + unit, "/srv/selfware", "selfware-node run --data /srv/selfware"},
		{"run/systemd/system/x " + template, "/var/lib/selfware", "selfware-node run --data /var/lib/selfware"},
		{"run/systemd/system/x " + template, "/var/lib/selfware-b", "systemctl start selfware-node@b"},
		{"run/systemd/system/x " + template, "/var/lib/selfware-b c", "selfware-node run --data '/var/lib/selfware-b c'"},
		{"run/openrc/x etc/init.d/selfware-node", "/var/lib/selfware", "rc-service selfware-node start"},
		{"run/openrc/x etc/init.d/selfware-node.b", "/var/lib/selfware-b", "rc-service selfware-node.b start"},
		{"etc/service/x etc/sv/selfware-node/run", "/var/lib/selfware", "sv start selfware-node"},
	} {
		root := t.TempDir()
		for file := range strings.FieldsSeq(tt.files) {
			if err := os.MkdirAll(filepath.Join(root, file), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		if start, _ := StartCommands(root, tt.dir); start != tt.start {
			t.Errorf("%s, with %q: %s; want %s", tt.dir, tt.files, start, tt.start)
		}
	}
}
