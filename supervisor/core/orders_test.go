package core

import (
	"testing"

	"github.com/selfware/selfware/internal/base/release"
)

func TestAddedWorkerIsNotStartedBeforeAnEarlierFinishedWorkerHasHadItsTurn(t *testing.T) {
	const policy = "t rest_for_one update=1:10s"
	p := newPlayerAt(t, release.Level, policy+"\n  db\n  m transient", "boot", "exit t/m")
	p.edit(policy + "\n  db run=2\n  m transient run=2\n  web")
	p.play("settle now")
	p.expect("running finished true", p.inspect("t/db").Phase(), p.inspect("t/m").Phase(), p.inspect("t/web").Queued())
}

func TestServerGetsItsOrderToStopAsSoonAsItsClientHasExited(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  db\n  web starts_after=db:ready", "boot", "stop t")
	p.expect("true", p.inspect("t/db").Queued())
	p.play("stopped t/web")
	p.expect("false", p.inspect("t/db").Queued())
}

func TestNewMigrationGetsItsOrderToStartWhenTheEarlierOneHasExited(t *testing.T) {
	p := newProjectWith(t, release.Level, "old transient; web starts_after=old:finished")
	p.playHistory("apply new transient; web starts_after=new:finished, place t/new n1")
	p.expect("true", p.inspect("t/new").Queued())
	p.play("exit t/old")
	p.expect("false", p.inspect("t/new").Queued())
}
