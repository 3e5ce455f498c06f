package simulate

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// This file has the application of TestPairs: its tree file, and what its programs do.

// The children of the application.
const (
	cachePath  = "shop/cache"
	dbPath     = "shop/db"
	webPath    = "shop/web"
	mailerPath = "shop/mailer"
	frontPath  = "shop/front"
	reportPath = "shop/report"
	queuePath  = "shop/queue"
)

const (
	mailers = 2
	// restartLimit and restartPeriod are the restart limit in edition 1.
	restartLimit, restartPeriod = 3, time.Minute
	// dbTimeout is how long a program waits for the database before it fails.
	dbTimeout = 3 * time.Second
	// flawShowsAfter is how long a program with a late flaw serves. It is shorter than any min_ready here.
	flawShowsAfter = 2 * time.Second
	// checkTimeout is how long a readiness check waits for a program that hangs. hungStopTime is how long such a program
	// ignores its stop signal before it is killed.
	checkTimeout, hungStopTime = time.Second, 10 * time.Second
)

// application holds the choices that make a tree file.
type application struct {
	edition, replicas, parallel int
	// order is the value of update.order. If it is empty, the file has no update policy, unless it needs a canary.
	order      tree.UpdateOrder
	autoRevert bool
	// webNeedsDB makes the readiness check of web fail while the database is down. The mailers always exit then.
	webNeedsDB bool
	// queues is the number of replicas of queue, each with a volume. If there are any, db has a volume too.
	queues int
	// migrates adds the supervisor desk, whose migration changes with each update.
	migrates bool
	// mailerStartsAfter makes the mailers name db in starts_after instead of uses, as a Compose service would.
	mailerStartsAfter bool
}

// sharesSpool reports whether the replicas of queue, front and the job all write to one volume.
func (a application) sharesSpool() bool { return a.queues == 3 }

func drawApplication(r *rand.Rand, edition int) application {
	a := application{
		edition: edition, replicas: oneOf(r, 1, 2, 3, 3, 4, 5), parallel: oneOf(r, 1, 1, 2),
		order: oneOf(r, tree.StopFirst, tree.StopFirst, tree.StartFirst), autoRevert: oneOf(r, false, true), webNeedsDB: oneOf(r, false, true),
		queues: oneOf(r, 0, 0, 0, 2, 3), migrates: oneOf(r, false, true),
	}
	if edition == tree.EditionServices && oneOf(r, false, true) {
		a.parallel, a.order, a.autoRevert = 1, "", true
	}
	a.mailerStartsAfter = edition == tree.EditionServices && oneOf(r, false, true)
	return a
}

func oneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// startsFirst reports whether web gets an extra instance before one of its instances stops.
func (a application) startsFirst() bool { return a.order != tree.StopFirst }

// release names the versions of the programs in a tree file.
type release struct {
	db, migration, web, mailer string
	canary                     bool
}

// file returns the tree file for a release.
func (a application) file(r release) string {
	var policy []string
	if a.order != "" {
		policy = append(policy, fmt.Sprintf("parallel: %d, min_ready: 5s, deadline: 30s, auto_revert: %v", a.parallel, a.autoRevert))
	}
	if a.order == tree.StopFirst && a.edition == tree.EditionServices {
		policy = append(policy, "order: stop_first")
	}
	if r.canary {
		policy = append(policy, "canary: 1")
	}
	head, webPolicy := fmt.Sprintf("edition: %d\nname: shop\n", a.edition), ""
	if a.order == tree.StartFirst && a.edition != tree.EditionServices {
		webPolicy = fmt.Sprintf(", update: {%s, order: start_first}", strings.Join(policy, ", "))
	}
	if policy != nil {
		head += "update: {" + strings.Join(policy, ", ") + "}\n"
	}
	if a.edition != tree.EditionServices {
		head += fmt.Sprintf("restart_policy: {max_restarts: %d, max_seconds: %v}\n", restartLimit, restartPeriod.Seconds())
	}
	dbVolume, queue, spool, sharedSpool := "", "", ", volumes: [spool]", ""
	if a.sharesSpool() {
		sharedSpool = ", volumes: {spool: {shared: true}}"
		spool = sharedSpool
	}
	if a.queues > 0 {
		dbVolume = ", volumes: [data]"
		queue = fmt.Sprintf("  - {id: queue, run: [queue, %s], replicas: %d%s}\n", r.db, a.queues, spool)
	}
	mailerNeeds := "uses: {DB: shop/db}"
	if a.mailerStartsAfter {
		mailerNeeds = "starts_after: [db]"
	}
	return head + fmt.Sprintf(`children:
  - {id: cache, run: [cache, v0], each_node: true, ports: {memcache: 11211}}
  - {id: db, run: [db, %s], exclusive: true, ports: {sql: 5432}%s}
%s  - {id: web, run: [web, %s], replicas: %d, ports: {http: 8000}, uses: {DB: shop/db, CACHE: shop/cache},
     env: {KEY: {secret: shop/key}}, watch_files: [/etc/web.conf], readiness: {exec: [ready]}%s}
  - {id: mailer, run: [mailer, %s], replicas: %d, %s, env: {KEY: {secret: shop/key}}, readiness: {exec: [ready]}}
  - {id: front, run: [front, v0], ports: {http: 8080}, uses: {WEB: shop/web}%s}
  - {id: report, run: [report, v0], schedule: every 20s%s}
`, r.db, dbVolume, a.deskChildren(r), r.web, a.replicas, webPolicy, r.mailer, mailers, mailerNeeds, sharedSpool, sharedSpool) + queue
}

// flaw is what is wrong with a change. The empty flaw means that the change works.
type flaw string

const (
	exitsAtOnce  flaw = "exits at once"
	neverReady   flaw = "is never ready"
	exitsLater   flaw = "exits within min_ready"
	turnsUnready flaw = "is ready for less than min_ready"
	hangs        flaw = "hangs within min_ready"
)

// change is a version of a program, a value of the secret, or a content of the watched file.
type change struct {
	name string
	flaw flaw
	// reached holds the instances that have got the change, and limit is how many of one child may get it.
	// See checkSpread.
	reached map[string]bool
	limit   int
	// wereFailing holds the instances that got the change while they were crashing anyway. They do not count.
	wereFailing map[string]bool
}

// program is a process of the application.
type program struct {
	*process
	host  *host
	child string
	// number is the number of a replica, and 0 for other processes.
	number int
	// sharesSpool is set if the process writes to the shared volume.
	sharesSpool bool
	// secret and file are nil if the program does not read them.
	version, secret, file *change
	startedAt             time.Duration

	up, crashed, portClosed bool
	// unwell is set while a fault or a flaw makes the readiness check fail. notReady is what the node last reported.
	unwell   bool
	notReady string
	// served is whether the program served at the last step. cutOffAt is when its node was last seen without a session.
	served                 bool
	servingSince, cutOffAt time.Duration
}

func (p *program) isRunning() bool { return p.host.procs[p.path] == p.process }

// isReady reports whether the program passes its health checks, on a node that the majority can reach.
func (p *program) isReady() bool {
	return p.up && p.notReady == "" && p.isRunning() && p.host.w.reachesMajority(p.host)
}

// flawOf returns the first flaw among the changes that the program runs with.
func (p *program) flawOf() flaw {
	for _, c := range []*change{p.version, p.secret, p.file} {
		if c != nil && c.flaw != "" {
			return c.flaw
		}
	}
	return ""
}

// runProgram is called for each new process. Like a real process, it gets the secret and the file as they are now.
func (s *scene) runProgram(h *host, proc *process, o tree.Order) {
	p := &program{process: proc, host: h, child: "shop/" + o.Program.Argv[0], version: s.changes[o.Program.Argv[1]], startedAt: s.now}
	p.number, _ = strconv.Atoi(o.Instance)
	if len(o.Program.SecretEnv) > 0 {
		p.secret = s.secret
	}
	if len(o.Program.WatchFiles) > 0 {
		p.file = s.file
	}
	s.machine.View(func(v fsm.View) {
		if status, _ := v.Tree("shop").Child(p.path); status.StandIn {
			s.standIns++
		}
	})
	s.checkVolumes(p, o)
	s.programs = append(s.programs, p)
	s.checkSpread(p)
	delete(s.retryDueSince, p.path)
	s.whileRunning(p, s.between(300*time.Millisecond, 2*time.Second), func() { s.finishStart(p) })
}

// whileRunning calls do after a delay, unless the program has ended by then.
func (s *scene) whileRunning(p *program, delay time.Duration, do func()) {
	s.scheduleAfter(delay, func() {
		if p.isRunning() {
			s.clientsStale = true
			do()
		}
	})
}

// finishStart ends the startup of a program, which is when most flaws show.
func (s *scene) finishStart(p *program) {
	switch flaw := p.flawOf(); {
	case p.path == s.crashLooping:
		s.crash(p, false)
		return
	case p.child == migrationPath:
		s.runMigration(p)
		return
	case flaw == exitsAtOnce:
		s.exit(p)
		return
	case flaw == neverReady:
		return
	case flaw == exitsLater:
		s.whileRunning(p, flawShowsAfter, func() { s.exit(p) })
	case flaw == hangs:
		s.whileRunning(p, flawShowsAfter, func() { s.hang(p) })
	case flaw == turnsUnready:
		s.whileRunning(p, flawShowsAfter, func() { s.setUnwell(p, true) })
	}
	p.up = true
	if p.child == dbPath {
		s.noteDueRetries()
	}
	p.host.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventStarted})
}

// exit ends a program with exit code 1.
func (s *scene) exit(p *program) {
	p.crashed = true
	s.crashes[p.path] = &pendingCrashes{fault: -1, left: 1}
	p.host.crashProcess(p.process)
}

// crash ends a program for a reason other than a change. In edition 1 the tree may give up after too many such
// crashes, unless a lost node is to blame.
func (s *scene) crash(p *program, blameNode bool) {
	s.crashTimes[p.path] = append(s.crashTimes[p.path], s.now)
	times := s.crashTimes[p.path]
	overLimit := len(times) > restartLimit && s.now-times[len(times)-restartLimit-1] <= 2*restartPeriod
	s.mayGiveUp = s.mayGiveUp || overLimit && !blameNode && s.app.edition != tree.EditionServices
	s.exit(p)
}

// hang makes a program answer nothing: neither its clients, nor its readiness check, nor its stop signal.
func (s *scene) hang(p *program) {
	p.killDelay = hungStopTime
	s.whileRunning(p, checkTimeout, func() { s.setUnwell(p, p.isHung()) })
}

func (p *program) isHung() bool { return p.killDelay > 0 }

func (s *scene) setUnwell(p *program, unwell bool) {
	p.unwell = unwell
	s.reportReadiness(p)
}

// reportReadiness runs the readiness check of a program, and reports a changed result.
func (s *scene) reportReadiness(p *program) {
	notReady := ""
	if p.unwell || p.child == webPath && s.app.webNeedsDB && s.hasLostDB(p) {
		notReady = "exit code 1"
	}
	if p.up && notReady != p.notReady {
		p.notReady, s.clientsStale = notReady, true
		p.host.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventStarted, NotReady: notReady})
	}
}

// hasLostDB reports whether the program has waited for the database for too long.
func (s *scene) hasLostDB(p *program) bool {
	return s.now-max(p.startedAt, s.dbSeenAt[p.host]) >= dbTimeout
}

// tickPrograms lets the programs use the database, and lets the nodes look at the watched file, once a second.
func (s *scene) tickPrograms() {
	for _, h := range s.hosts {
		if s.answers(h, dbPath+":sql") {
			s.dbSeenAt[h] = s.now
		}
	}
	for _, p := range s.programs {
		switch {
		case !p.isRunning():
		case p.child == mailerPath && s.hasLostDB(p):
			s.crash(p, s.dbLostWithNode || !s.reachesMajority(p.host))
		case p.file != nil && p.file != s.file && p.host.hasSession: // a node asks until the program is restarted
			p.host.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventAsked, Word: tree.VerdictRestart, Because: "/etc/web.conf"})
			fallthrough
		default:
			s.reportReadiness(p)
		}
	}
	s.clientsStale = true
	s.scheduleAfter(time.Second, s.tickPrograms)
}

// answers reports whether a client on a node gets an answer from an address, through the routes of the cluster.
func (s *scene) answers(from *host, address string) bool {
	port := s.ports[address]
	if port == nil || port.route == nil {
		return false
	}
	for _, b := range port.route.backends {
		if !s.canReach(from, b.host) || port.route.eachNode && b.host != from {
			continue
		}
		for _, p := range s.programs {
			if p.host == b.host && p.path == b.Path && p.isReady() && !p.portClosed && !p.isHung() {
				return true
			}
		}
	}
	return false
}
