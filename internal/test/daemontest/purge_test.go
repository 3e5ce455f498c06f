package daemontest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

const purgedTree = `{edition: 2, name: shop, children: [{id: db, user: nobody, run: [sh, -c, "touch $VOLUME_DATA/precious; exec sleep 999"], volumes: [data],
  backup: {schedule: manual, max_pause: 20s, to: /srv/repository, env: {RESTIC_PASSWORD: {secret: shop/backup}}}}]}`

// TestPortsPurgeWithALostNode purges a tree with the tree's own token, while the node of its volume has no power.
func TestPortsPurgeWithALostNode(t *testing.T) {
	need.Program(t, "restic")
	const sumRepository = "cd /srv/repository; sha256sum config keys/* snapshots/* data/*/*"
	s := newSite(t)
	s.sh("echo password | sw secret set shop/backup; echo x | sw secret set other/key; echo '" + purgedTree + "' | sw apply - --wait")
	s.sh("sw run-job shop/db/backup")
	before, token := s.sh(sumRepository), s.sh("sw access add ci --role admin --tree shop --as nobody --print 2> /dev/null")
	home, _ := s.find("shop/db")
	s.cutPower(home)
	s.expect("sw volumes", "unavailable")

	command := fmt.Sprintf("export SELFWARE_CREDENTIAL=%s; on %s %q --api 127.0.0.1 delete shop ", token, s.other(home), s.Bin)
	if out, err := s.try(command + "other --purge --yes"); err == nil {
		t.Errorf("the token has purged another tree:\n%s", out)
	}
	out, err := s.try(command + ";" + command + "--purge --yes 2>&1")
	t.Log(out)
	if err == nil || !strings.Contains(out, "cannot confirm the exit of shop/db on "+home.Name) {
		t.Errorf("the purge does not say that the process may still run: %v", err)
	}
	for _, want := range []string{"the backup shop/data@", "in a repository always stay", "its node is lost", "keeps that copy", "secret shop/backup is removed"} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q", want)
		}
	}
	s.connect(home)
	s.Start(home)
	s.expect("sw status", home.Name+" keeps an earlier copy of the volume shop/data")
	s.sh("sw status | grep -o 'rm -r [^ ]*' | sh")
	s.expect("echo left: $(find "+s.stores+" -name precious).", "left: .")
	s.expect("sw secret list", "other/key")
	if after := s.sh(sumRepository); after != before {
		t.Errorf("the repository has changed from\n%s\nto\n%s", before, after)
	}
}
