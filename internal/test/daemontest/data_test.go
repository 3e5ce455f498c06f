package daemontest

import (
	"fmt"
	"testing"
)

// TestPortsReplicated: etcd keeps its data and takes writes while a node is away, whose member then catches up.
func TestPortsReplicated(t *testing.T) {
	s := newSite(t)
	s.apply("data/replicated")
	home, _ := s.find("replicated/etcd/1")
	etcdctl := "on " + s.other(home) + " etcdctl --endpoints 127.0.0.1:2379 "
	s.expect(etcdctl+"put colour green", "OK")
	s.Kill(home)
	s.expect(etcdctl+"get colour", "green")
	s.expect(etcdctl+"put colour blue", "OK")
	s.Start(home)
	s.expect("sw stop replicated/etcd/2", "") // from now on a quorum needs the first member
	s.expect("sw why replicated/etcd/2", ": stopped")
	s.expect(etcdctl+"get colour", "blue")
}

// TestPortsStays: Redis waits for the node that has its data.
func TestPortsStays(t *testing.T) {
	s := newSite(t)
	s.apply("data/stays")
	home, _ := s.find("stays/redis")
	cli := "on " + s.other(home) + " redis-cli -p 6380 "
	s.expect(cli+"set colour green", "OK")
	s.Kill(home)
	s.expect("sw why stays/redis", "never")
	s.Start(home)
	s.expect(cli+"get colour", "green")
}

const psql = "on n1 env PGPASSWORD=sesame psql -h 127.0.0.1 -U postgres -Atc "

func newSharedSite(t *testing.T) *site {
	s := newSite(t)
	s.sh(`cd /srv; echo sesame > password; for user in redis postgres; do install -d -m 700 -o $user shared/$user; done
		runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb --auth scram-sha-256 --pwfile password shared/postgres
		sed -i '1i host all writer 127.0.0.1/32 trust' shared/postgres/pg_hba.conf`)
	s.apply("data/shared")
	return s
}

func TestPortsMoveRedis(t *testing.T) {
	newSharedSite(t).moveUnderWriters("shared/redis", redis, "on n1 redis-cli lrange written 0 -1")
}

func TestPortsMovePostgres(t *testing.T) {
	s := newSharedSite(t)
	s.sh(psql + "'create user writer; create table written (n bigint); grant insert on written to writer'")
	s.moveUnderWriters("shared/postgres", postgres, psql+"'select n from written'")
}

// moveUnderWriters moves a database round the nodes while clients on all of them write, and then looks for each
// acknowledged write in what the script dump prints.
func (s *site) moveUnderWriters(path string, db database, dump string) {
	const moves = 30
	w := s.startWriters(db)
	defer w.stop()
	from, _ := s.find(path)
	for i, moved := 0, 0; moved < moves; i++ {
		to := s.Nodes[i%len(s.Nodes)]
		if to == from {
			continue
		}
		s.sh(fmt.Sprintf("sw move %s --to %s", path, to.Name))
		if from, _ = s.find(path); from != to {
			s.T.Fatalf("it runs on %s, not on %s", from.Name, to.Name)
		}
		s.until(w.progress())
		moved++
	}
	w.stop()
	lost := w.countLost(s.sh(dump))
	s.T.Logf("%d moves: %d writes acknowledged, %d lost; %d connections, %d refused, %d ended by a stop; longest wait %v",
		moves, len(w.acknowledged), lost, w.connections, len(w.refusals), w.ended, w.longest)
	if lost > 0 || len(w.refusals) > 0 {
		s.T.Errorf("%d writes are lost; the first refusals: %v", lost, w.refusals[:min(10, len(w.refusals))])
	}
}
