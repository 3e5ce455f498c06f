package core

import "testing"

func TestChangedFileWaitsForTheTrialOfAnotherInstance(t *testing.T) {
	const web = "t update=1:10s\n  web replicas=2 watch=/app.conf"
	p := newPlayerAt(t, admissionLevel, web, "boot")
	p.edit(web + " run=2")
	p.play("settle now", "files t/web/2")
	p.expect("tries running", p.child("t/web/1").Turn, p.child("t/web/2").Phase)
}
