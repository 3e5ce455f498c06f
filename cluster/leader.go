package cluster

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// Limits of the leader (P15).
const (
	maxWaiting = 4096 // proposals that wait for the next entry
	maxBatch   = 2048 // inputs in one entry
	// maxEntryBytes has room for the largest tree that spec.Examine accepts, and for the rest of its request.
	maxEntryBytes = 4<<20 + 16<<10
	// maxContacts limits the nodes that this leader keeps track of in its term, including those that it
	// refused.
	maxContacts = 2 * fsm.MaxNodes
)

// leader is the state of this node's leadership in one term. All fields belong to the goroutine that
// runs runLeaderTerm, unless stated otherwise.
type leader struct {
	n    *Node
	ctx  context.Context // ends with the leadership
	raft *raft.Raft

	term     uint64
	baseTime atomic.Int64 // cluster time when this leader had caught up
	// began is when this leader had caught up with the log, and firstIndex is the applied index then.
	began      time.Time
	firstIndex uint64

	// Channels to the loop, besides those in queue. Senders stop waiting when ctx ends.
	sessionEvents chan sessionEvent
	probes        chan probeResult
	verified      chan error

	queue   proposalQueue
	decider decide.Decider
	jobs    decide.Scheduler
	// idle is set while nothing has changed that the leader could act on.
	idle bool

	contacts map[string]*contact // by node id
	// sessionInfos is the part of contacts that maintainVoters, another goroutine, may read.
	sessionInfos sync.Map             // node id -> sessionInfo
	tooOld       sync.Map             // node id -> the level with which it was last refused
	ordered      map[string]sentOrder // by path: the last order sent
	lastPing     sentPing

	leases   leases
	liveness livenessChecks
	replicas replicaChecks
	voters   voterChanges
	keys     keyDistribution
	ports    portTable
	network  networkTable
	sites    siteTable
	gone     goneList
	// additions are committed, and their answers wait for the nodes. The oldest comes first.
	additions []heldAddition
}

// proposalQueue holds the proposals on their way into the log. One entry is committed at a time.
type proposalQueue struct {
	incoming  chan *proposal    // from Submit to the loop
	waiting   []*proposal       // for the next entry
	inFlight  []*proposal       // in the entry that is being committed
	toCommit  chan []byte       // from the loop to runCommitter
	committed chan commitResult // from runCommitter to the loop
	// closed is closed once all proposals are answered and no more will be accepted.
	closed chan struct{}
}

func newProposalQueue() proposalQueue {
	return proposalQueue{
		incoming:  make(chan *proposal, maxWaiting),
		toCommit:  make(chan []byte, 1),
		committed: make(chan commitResult, 1),
		closed:    make(chan struct{}),
	}
}

// sentPing is a ping that was sent to all nodes.
type sentPing struct {
	number uint64
	at     time.Time
}

// sentOrder identifies an order that was sent to a node.
type sentOrder struct {
	node string
	ref  tree.Ref
}

// proposal is a command on its way into the log. The loop calls onResult, if set, with the result.
type proposal struct {
	cmd      fsm.Command
	size     int // number of inputs
	at       time.Time
	onResult func(fsm.Result, error)
}

// commitResult is the result of committing one entry.
type commitResult struct {
	results []fsm.Result
	err     error
}

// sessionEvent is a message to the leader's loop, usually from the goroutine that reads a session.
type sessionEvent struct {
	s            *session
	opened       bool
	closed       bool
	closedByNode bool // the node closed the connection, or its process exited
	// restored: a snapshot was restored, so every node must get all its orders again.
	restored bool
	resend   []string // paths whose orders must be sent again
	up       link.Up
}

// runLeaderTerm does the leader's work until the term or ctx ends. The goroutines that it starts end
// with it.
func (n *Node) runLeaderTerm(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l := &leader{
		n: n, ctx: ctx, raft: n.raft, term: n.raft.CurrentTerm(), decider: *decide.NewDecider(n.times),
		sessionEvents: make(chan sessionEvent, 256), probes: make(chan probeResult, 16), verified: make(chan error, 1),
		contacts: make(map[string]*contact), ordered: make(map[string]sentOrder),
		queue:  newProposalQueue(),
		voters: voterChanges{wake: make(chan struct{}, 1)},
		leases: leases{lastRenewed: make(map[string]time.Duration), expectedSince: make(map[string]time.Duration), ending: make(map[string]bool)},
	}
	if !l.catchUp() {
		return
	}
	l.refreshGoneNodes()
	done, runShipping, shipped := make(chan struct{}, 2), l.beginShipping(), make(chan struct{})
	n.wg.Go(func() { l.runCommitter(); done <- struct{}{} })
	n.wg.Go(func() { l.maintainVoters(); done <- struct{}{} })
	n.leading.Store(l)
	n.wg.Go(func() { runShipping(); close(shipped) })
	l.run()
	n.leading.Store(nil)
	cancel()
	<-done
	<-done
	l.answerRemaining()
	close(l.queue.closed)
	<-shipped
}

// catchUp waits until all entries of earlier terms, and the entry of prepareState, are applied here. It
// returns false if the leadership ends first. A leader that acted sooner would decide on an old state
// (nomad#5906).
func (l *leader) catchUp() bool {
	for l.ctx.Err() == nil {
		err := l.raft.Barrier(5 * time.Second).Error()
		if err == nil {
			err = l.prepareState()
		}
		if err == nil {
			l.began, l.leases.barrier = time.Now(), l.sinceBoot()
			l.replicas.lastChecksum, l.liveness.ranAt = l.began, l.began
			l.firstIndex = l.raft.AppliedIndex()
			l.n.rep.m.ForgetChanged() // each node gets all its orders when it connects
			l.baseTime.Store(int64(l.n.stateClock()))
			l.inheritContacts()
			l.n.rep.m.View(l.checkOwnProfile)
			l.n.log.Info("leading", "term", l.term, "cluster_time", l.clusterTime())
			return true
		}
		if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipLost) || errors.Is(err, raft.ErrRaftShutdown) {
			return false
		}
		l.n.log.Warn("cannot lead yet", "why", err)
		wait.Sleep(l.ctx, l.n.times.Ping)
	}
	return false
}

// sinceBoot returns the time since this machine booted.
func (l *leader) sinceBoot() time.Duration { return l.n.cfg.Clock() }

// clusterTime returns the state's clock when this leader took over, plus the time that has passed on
// this machine since then. It does not depend on the wall clock. Any goroutine may call it.
func (l *leader) clusterTime() time.Duration {
	return time.Duration(l.baseTime.Load()) + l.sinceBoot() - l.leases.barrier
}

// runCommitter passes entries to raft, one at a time, and returns the results to the loop.
func (l *leader) runCommitter() {
	for {
		select {
		case data := <-l.queue.toCommit:
			l.n.commitSlot <- struct{}{}
			f := l.raft.Apply(data, 5*time.Second)
			o := commitResult{err: f.Error()}
			if o.err == nil {
				switch r := f.Response().(type) {
				case []fsm.Result:
					o.results = r
				case error:
					o.err = r
				}
			}
			<-l.n.commitSlot
			l.queue.committed <- o
		case <-l.ctx.Done():
			return
		}
	}
}

// run is the leader's loop. What arrives while an entry is being committed goes into the next
// one.
func (l *leader) run() {
	tick := time.NewTicker(l.n.times.Tick)
	defer tick.Stop()
	l.probeFormer()
	for {
		select {
		case <-l.ctx.Done():
			return
		case p := <-l.queue.incoming:
			l.propose(p)
		case m := <-l.sessionEvents:
			l.onSessionEvent(m)
		case p := <-l.probes:
			l.onProbeResult(p)
		case err := <-l.verified:
			l.onLeadershipVerified(err)
		case o := <-l.queue.committed:
			l.onCommitted(o)
		case <-l.n.cfg.Gossip.Changed():
			l.recheckNodes()
		case <-tick.C:
			l.onTick()
		}
		l.drainQueues()
		l.sendNetworkNews()
		l.sendSiteNews()
		l.answerServedAdditions()
		l.verifyForRenewals()
		if l.queue.inFlight == nil {
			l.proposeNext()
		}
	}
}

// drainQueues reads everything else that has already arrived, so that it goes into the same entry.
func (l *leader) drainQueues() {
	for len(l.queue.waiting) < maxBatch {
		select {
		case p := <-l.queue.incoming:
			l.propose(p)
		case m := <-l.sessionEvents:
			l.onSessionEvent(m)
		default:
			return
		}
	}
}

// propose queues a command for the next entry. If a node of a newer version reports more than
// the state's level can hold, the excess is left out.
func (l *leader) propose(p *proposal) {
	if level := l.n.level(); level < fsm.MaxLevel {
		if err := p.cmd.Lower(level); err != nil {
			l.failProposal(p, err)
			return
		}
	}
	p.size, p.at = p.cmd.Inputs(), time.Now()
	l.queue.waiting = append(l.queue.waiting, p)
}

func (l *leader) failProposal(p *proposal, err error) {
	if p.onResult != nil {
		p.onResult(fsm.Result{}, err)
	}
}

// recheckNodes makes the leader check the liveness of all nodes before the next entry.
func (l *leader) recheckNodes() {
	l.idle = false
	l.liveness.invalidate()
}

func (l *leader) onTick() {
	l.discountOwnPause(time.Now())
	l.recheckNodes()
	l.probeSessionlessNodes()
	if time.Since(l.lastPing.at) < l.n.times.Ping {
		return
	}
	l.lastPing.at = time.Now()
	l.lastPing.number++
	l.provideKeysIfChanged()
	l.announceServers()
	l.sites.isStale = l.sites.isStale || l.sites.isLocked
	for _, c := range l.contacts {
		if c.session != nil {
			l.checkReservations(c)
			c.session.updateOutbox(func(o *outbox) { o.ping = l.lastPing.number })
		}
	}
}

// proposeNext passes the next entry to raft. It contains the waiting commands and the commands that the
// leader itself finds due.
func (l *leader) proposeNext() {
	if !l.idle {
		l.idle = true
		for _, cmd := range l.dueCommands() {
			if cmd.Type == fsm.TypeNodeLost || cmd.Type == fsm.TypeNodeFenced {
				l.proposeLoss(cmd)
			} else {
				l.propose(&proposal{cmd: cmd})
			}
		}
	}
	l.rejectWaitingIfHalted()
	for len(l.queue.waiting) > 0 {
		data, err := l.packEntry()
		if err == nil {
			l.queue.toCommit <- data
			return
		}
		l.answerInFlight(commitResult{err: err})
	}
}

// packEntry encodes the next entry and moves its commands from waiting to inFlight. An error always
// concerns a single command, which is then alone in inFlight, so no other command fails because of it.
func (l *leader) packEntry() ([]byte, error) {
	take, inputs := 0, 0
	for take < len(l.queue.waiting) && (take == 0 || inputs+l.queue.waiting[take].size <= maxBatch) {
		inputs += l.queue.waiting[take].size
		take++
		if l.queue.waiting[take-1].cmd.Tree != nil || l.queue.waiting[take-1].cmd.Batch != nil {
			break // a tree may be large, so nothing follows it in this entry
		}
	}
	for {
		entry := fsm.Entry{Time: l.clusterTime(), Wall: time.Now().UnixMilli()}
		for _, p := range l.queue.waiting[:take] {
			entry.Commands = append(entry.Commands, p.cmd)
		}
		data, err := entry.Encode()
		if err == nil && len(data) > maxEntryBytes {
			err = fmt.Errorf("%w: %d bytes, the limit is %d", ErrTooLarge, len(data), maxEntryBytes)
		}
		if err == nil || take == 1 {
			l.queue.inFlight, l.queue.waiting = l.queue.waiting[:take:take], l.queue.waiting[take:]
			return data, err
		}
		take /= 2
	}
}

// onCommitted sends the orders that follow from an entry and answers its proposals.
func (l *leader) onCommitted(o commitResult) {
	if o.err != nil {
		o.err = classifyRaftError(o.err)
	}
	if o.err == nil {
		l.idle = false
		l.sendChangedOrders() // first: a restart waits for its order, but nothing waits for an acknowledgement
		l.logFailures(o.results)
		l.sites.noteCommands(l.queue.inFlight)
	}
	l.answerInFlight(o)
	runtime.Gosched() // the sessions send before this loop looks for more work
}

func (l *leader) answerInFlight(o commitResult) {
	inFlight := l.queue.inFlight
	l.queue.inFlight = nil
	for i, p := range inFlight {
		var r fsm.Result
		if o.err == nil && i < len(o.results) {
			r = o.results[i]
			l.n.recordCommitMetrics(p, &r)
		}
		switch {
		case p.onResult == nil:
		case o.err == nil && r.Err == nil && p.cmd.Names != nil && len(p.cmd.Names.Add) > 0:
			l.holdAddition(func() { p.onResult(r, nil) })
		default:
			p.onResult(r, o.err)
		}
	}
}

// classifyRaftError returns ErrNotLeader if the command was certainly not carried out, and ErrUncertain
// if it may have been. Raft's errors after the loss of leadership are ambiguous (raft#561).
func classifyRaftError(err error) error {
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("%w (%v)", ErrNotLeader, err)
	}
	return fmt.Errorf("%w (%w)", ErrUncertain, err)
}

// answerRemaining answers all proposals that are left when the term ends.
func (l *leader) answerRemaining() {
	select {
	case o := <-l.queue.committed:
		if o.err != nil {
			o.err = classifyRaftError(o.err)
		}
		l.answerInFlight(o)
	default:
		l.answerInFlight(commitResult{err: ErrUncertain})
	}
	l.answerAllAdditions()
	for {
		select {
		case p := <-l.queue.incoming:
			l.queue.waiting = append(l.queue.waiting, p)
			continue
		default:
		}
		break
	}
	for _, p := range l.queue.waiting {
		l.failProposal(p, ErrNotLeader)
	}
}

// dueCommands returns the commands that the leader itself must propose now.
func (l *leader) dueCommands() []fsm.Command {
	sums := l.nextChecksum()
	if l.replicas.halted.Load() != nil {
		return sums
	}
	var cmds []fsm.Command
	l.n.rep.m.View(func(v fsm.View) {
		next := l.decider.NextOfTrees
		if l.liveness.roster != v.Roster() {
			next = l.decider.Next
			l.liveness.update(l.observeNodes(v), v.Roster(), l.n.times.Hush())
		}
		cmds = append(l.jobs.Due(v, l.clusterTime(), time.Now()), next(v, l.clusterTime(), l.liveness.seen)...)
	})
	if cmd, ok := l.raiseLevelIfDue(time.Now()); ok {
		cmds = append(cmds, cmd)
	}
	return append(cmds, sums...)
}

// logFailures logs a warning for each child, supervisor and tree that stays down.
func (l *leader) logFailures(results []fsm.Result) {
	for _, r := range results {
		for _, d := range r.Decisions {
			if d.Verdict == tree.VerdictFail {
				l.n.log.Warn("stays down", "path", d.Path, "why", d.InWords().Sentence)
			}
		}
	}
}
