package daemontest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/test/seed"
)

const (
	bankPath   = "bank/postgres"
	bankVolume = "bank/pgdata"
)

// bankTree removes the pid file because the nodes of a site share their process ids, and nothing reaps the processes of a
// killed node. PostgreSQL would take its dead predecessor for a running server.
const bankTree = `edition: 2
name: bank
children:
  - id: postgres
    run: /usr/lib/postgresql/15/bin/postgres -D $(VOLUME_PGDATA) -h 127.0.0.1 -p $(PORT) -k ""
    before_start:
      - [sh, -c, 'cd $VOLUME_PGDATA; rm -f postmaster.pid; test -f PG_VERSION || /usr/lib/postgresql/15/bin/initdb --auth trust --data-checksums --wal-segsize 2 .']
    dir: /
    user: postgres
    volumes: [pgdata]
    ports: {sql: 5432}
    probe: {notify: true, start_timeout: 5m}
    stop_signal: INT
    grace: 1m
`

const bankSchema = `create user writer superuser; create table written (n bigint primary key);
	create table accounts as select id, 0::bigint as balance, repeat(md5(id::text), 8) as filler from generate_series(0, 19999) id;
	create unique index on accounts (id)`

// bank books each number on one of many accounts, so that pages all over the table change in place.
var bank = database{
	address: postgres.address, greeting: postgres.greeting, answer: postgres.answer, pause: 100 * time.Millisecond,
	write: func(n int64) string {
		const transaction = "insert into written values (%d); update accounts set balance = balance + %[1]d where id = %[1]d * 7919::bigint %% 20000\x00"
		return "Q" + sized(fmt.Sprintf(transaction, n))
	},
}

// wrongBalances prints the number of accounts, and how many of them differ from the sum of their bookings.
const wrongBalances = `select count(*), count(*) filter (where balance <> coalesce(booked, 0))
	from accounts left join (select n * 7919 % 20000 as id, sum(n) as booked from written group by 1) sums using (id)`

// The phases of a move in which a kill may fall, in their order. All but the last are those of the API.
const (
	copying   = "copying"
	stopping  = "stopping"
	lastPass  = "final"
	committed = "committed"
)

var movePhases = []string{copying, stopping, lastPass, committed}

// killPlan says when and what to kill during a move.
type killPlan struct {
	phase string
	// progress is how far into the phase the kill comes, from 0 to 1.
	progress float64
	victim   string // source, target or leader
	process  string // node, agent or store
	// staysDown keeps a killed node down until the cluster has declared it lost.
	staysDown bool
}

// drawKillPlans returns plans that cover each phase with each victim about equally often.
func drawKillPlans(rng *rand.Rand, count int) (plans []killPlan) {
	for i := range count {
		plans = append(plans, killPlan{
			phase: movePhases[i%4], victim: []string{"source", "target", "leader"}[i%3], progress: rng.Float64(),
			process: []string{"node", "node", "node", "agent", "store"}[rng.IntN(5)], staysDown: rng.IntN(2) == 0,
		})
	}
	rng.Shuffle(count, func(i, j int) { plans[i], plans[j] = plans[j], plans[i] })
	return plans
}

// TestPortsMoveVolumeUnderKills moves PostgreSQL with its volume while clients write, and kills a node or a part of it during
// each move.
func TestPortsMoveVolumeUnderKills(t *testing.T) {
	const moves = 30
	rng := seed.Rand(t)
	s := newSiteWithTree(t, bankTree)
	s.sh(psql + `"` + bankSchema + `"`)
	w := s.startWriters(bank)
	defer w.stop()
	s.until(w.progress())
	lengths := s.measurePhases(s.beginMove(rng))
	t.Logf("the phases of a move without a kill took %v", lengths)

	kills, arrivals := make(map[string]int), 0
	for i, plan := range drawKillPlans(rng, moves) {
		s.until(w.progress())
		m := s.beginMove(rng)
		hit := s.killDuringMove(m, plan, lengths[plan.phase])
		after := s.waitForBank()
		kills[hit]++
		outcome := "committed"
		if after.Node == m.target.Name {
			arrivals++
		} else {
			outcome = fmt.Sprintf("aborted: %+v", after.Failure)
		}
		t.Logf("move %d, %s to %s: killed the %s's %s in the phase %s; %s", i+1, m.source.Name, m.target.Name, plan.victim, plan.process, hit, outcome)
	}
	s.until(w.progress())
	w.stop()

	lost := w.countLost(s.sh(psql + "'select n from written'"))
	t.Logf("%d moves: %d committed, %d aborted; kills by phase: %v; %d writes acknowledged, %d lost",
		moves, arrivals, moves-arrivals, kills, len(w.acknowledged), lost)
	if got := s.sh(psql + "'" + wrongBalances + "'"); lost > 0 || got != "20000|0" {
		t.Errorf("%d acknowledged writes are lost; the number of accounts and of wrong balances is %s", lost, got)
	}
	if slices.ContainsFunc(movePhases, func(phase string) bool { return kills[phase] == 0 }) {
		t.Errorf("the kills hit only the phases %v", slices.Sorted(maps.Keys(kills)))
	}
	s.sh("sw stop " + bankPath)
	s.expect("sw why "+bankPath, ": stopped")
	s.sh("/usr/lib/postgresql/15/bin/pg_checksums --check " + s.volume(s.Nodes[0], bankVolume).Path)
}

// newSiteWithTree returns a site that runs a tree.
func newSiteWithTree(t *testing.T, tree string) *site {
	s := newSite(t)
	if err := os.WriteFile("/srv/tree.yaml", []byte(tree), 0o644); err != nil {
		t.Fatal(err)
	}
	s.sh("sed -n 's/^name: //p' /srv/tree.yaml >> /srv/trees; sw apply --wait --timeout 2m /srv/tree.yaml")
	return s
}

// volume returns a volume as a node lists it. Unlike a command, it is quick enough to follow the phases of a move.
func (s *site) volume(asked *lab.Node, name string) (v apitype.Volume) {
	s.T.Helper()
	cl, err := client.New(client.Config{Socket: node.Socket(asked.Dir)})
	if err != nil {
		s.T.Fatal(err)
	}
	defer cl.Close()
	poll.NoError(s.T, "the volume "+name, func() error {
		all, err := cl.Volumes(s.T.Context())
		i := slices.IndexFunc(all, func(v apitype.Volume) bool { return v.Name == name })
		if i < 0 {
			return fmt.Errorf("it is not listed (%v)", err)
		}
		v = all[i]
		return nil
	})
	return v
}

// move is a move of bankVolume that has begun.
type move struct{ source, target, leader *lab.Node }

func (s *site) beginMove(rng *rand.Rand) move {
	m := move{source: s.Node(s.waitForBank().Node), leader: s.Node(s.status().Cluster.Leader)}
	m.target = s.Nodes[(slices.Index(s.Nodes, m.source)+1+rng.IntN(2))%len(s.Nodes)]
	s.sh(fmt.Sprintf("sw move %s --to %s --timeout 0", bankPath, m.target.Name))
	return m
}

// phaseOf returns the phase that a move is in.
func (s *site) phaseOf(m move) string {
	switch v := s.volume(m.leader, bankVolume); {
	case v.Node == m.target.Name:
		return committed
	case v.Transfer == nil:
		s.T.Fatalf("a move has ended without a fault: %+v", v.Failure)
	case v.Transfer.Phase != "choosing":
		return string(v.Transfer.Phase)
	}
	return copying
}

// followMove asks for the phase of a move every few milliseconds, and returns the first phase for which done returns true.
func (s *site) followMove(m move, done func(phase string) bool) string {
	for deadline, tick := time.Now().Add(poll.Deadline), time.Tick(3*time.Millisecond); time.Now().Before(deadline); <-tick {
		if phase := s.phaseOf(m); done(phase) {
			return phase
		}
	}
	s.T.Fatalf("the move stays in the phase %s", s.phaseOf(m))
	return ""
}

// measurePhases returns how long each phase of a move takes on this machine.
func (s *site) measurePhases(m move) map[string]time.Duration {
	lengths, last := map[string]time.Duration{committed: 50 * time.Millisecond}, time.Now()
	s.followMove(m, func(phase string) bool {
		if phase != committed {
			lengths[phase] += time.Since(last)
		}
		last = time.Now()
		return phase == committed
	})
	return lengths
}

// killDuringMove carries out a plan, and starts a killed node again. length is the usual length of the plan's phase. It
// returns the phase that the move was in just before the kill.
func (s *site) killDuringMove(m move, plan killPlan, length time.Duration) (hit string) {
	victim := map[string]*lab.Node{"source": m.source, "target": m.target, "leader": m.leader}[plan.victim]
	// The victim is found first, because a search of /proc takes longer than some phases.
	pids := map[string][]int{"node": {victim.PID()}, "agent": {s.AgentPID(victim)}, "store": victim.StorePIDs()}[plan.process]
	wanted := slices.Index(movePhases, plan.phase)
	s.followMove(m, func(phase string) bool { return slices.Index(movePhases, phase) >= wanted })
	due := time.Now().Add(time.Duration(plan.progress * float64(length)))
	hit = s.followMove(m, func(phase string) bool { return phase != plan.phase || time.Now().After(due) })
	if plan.process != "node" {
		if len(pids) != 1 || syscall.Kill(pids[0], syscall.SIGKILL) != nil {
			s.T.Fatalf("cannot kill the %s of %s, whose pids are %v", plan.process, victim.Name, pids)
		}
		return hit
	}
	s.Kill(victim)
	if plan.staysDown {
		s.expect("sw nodes | grep -c alive", "2")
	}
	s.Start(victim)
	return hit
}

// waitForBank waits until all nodes are back, no move is under way, and PostgreSQL runs on the node of its volume.
func (s *site) waitForBank() (v apitype.Volume) {
	s.T.Helper()
	for _, n := range s.Nodes {
		s.volume(n, bankVolume)
	}
	s.until(func() string {
		v = s.volume(s.Nodes[0], bankVolume)
		status := s.status()
		if db := lab.Workers(status)[bankPath]; v.Status != "ready" || db.Status != "running" || db.Node != v.Node {
			return fmt.Sprintf("the volume is %s on %s, and PostgreSQL is %s on %s", v.Status, v.Node, db.Status, db.Node)
		}
		return lab.MissingVoters(status, len(s.Nodes))
	})
	return v
}

// crashingTree counts its starts in its volume, and reports each count in a file that all nodes share.
const crashingTree = `name: loop
restart_policy: {max_restarts: 1000, max_seconds: 120, backoff: {fixed: 100ms}}
children:
  - id: counter
    run: [sh, -c, 'cd $VOLUME_DATA; echo >> starts; echo $(wc -l < starts) $SELFWARE_NODE >> /srv/starts; test ! -e /srv/crash && exec sleep 600']
    volumes: [data]
`

// TestPortsMoveFromNodeThatIsCutOff cuts off the source of a move while its child keeps crashing. The node then restarts the
// child by itself, so the move must not be committed without it.
func TestPortsMoveFromNodeThatIsCutOff(t *testing.T) {
	const path, name = "loop/counter", "loop/data"
	s := newSiteWithTree(t, crashingTree)
	for range len(s.Nodes) {
		source := s.Node(s.volume(s.Nodes[0], name).Node)
		target := s.Nodes[(slices.Index(s.Nodes, source)+1)%len(s.Nodes)]
		moveCommand := fmt.Sprintf("sw move %s --to %s", path, target.Name)
		s.sh("touch /srv/crash; sw restart " + path)
		s.sh(fmt.Sprintf("%s --timeout 0; ip link set %s down", moveCommand, source.Name))
		s.expect(fmt.Sprintf("[ $(wc -l < /srv/starts) -gt $((%s + 3)) ] && echo restarted", s.sh("wc -l < /srv/starts")), "restarted")
		poll.Until(t, "the end of the move", func() bool { return s.volume(target, name).Transfer == nil })
		t.Logf("%+v", s.volume(target, name))
		s.sh(fmt.Sprintf("ip link set %s up; rm /srv/crash", source.Name))
		s.expect("sw nodes | grep -c alive", "3")
		s.expect(moveCommand+" || true; tail -n 1 /srv/starts", target.Name)
	}
	if wrong := s.sh("awk '$1 <= last { print } { last = $1 }' /srv/starts"); wrong != "" {
		t.Errorf("these starts found an older volume:\n%s", wrong)
	}
}
