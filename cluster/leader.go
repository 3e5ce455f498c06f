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

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// Limits of the leader (P15).
const (
	maxWaiting = 4096 // proposals that wait for the next entry
	maxBatch   = 2048 // inputs in one entry
	maxEntry   = 4 << 20
	// maxContacts limits the nodes that this leader has heard of in its term, including those
	// that it refused.
	maxContacts = 2 * fsm.MaxNodes
)

// leader is the leader's work in one term. All fields belong to the goroutine that runs lead,
// unless stated otherwise.
type leader struct {
	n   *Node
	ctx context.Context // ends with the leadership
	log *raft.Raft

	term uint64
	base atomic.Int64 // cluster time when this leader had caught up
	// began is when this leader had caught up with the log.
	began  time.Time
	leases leases

	// Queues to the loop. Senders stop waiting when ctx ends.
	proposals chan *proposal
	news      chan sessionNews
	probes    chan probed
	proved    chan error
	committed chan outcome

	waiting  []*proposal // for the next entry
	inFlight []*proposal // in the entry that is being committed
	commits  chan []byte // to the committer, capacity 1

	decider  decide.Decider
	jobs     decide.Scheduler
	contacts map[string]*contact // by node id
	// sessionInfos is the part of contacts that maintainVoters, another goroutine, may read.
	sessionInfos sync.Map        // node id -> sessionInfo
	ordered      map[string]sent // by path: the last order sent
	ports        ports
	pinged       time.Time
	first        uint64    // first index that this leader has seen in its term
	summed       time.Time // when this leader last asked for a checksum, or began
	// recheck is how many extra checksums are due soon because a replica was repaired: one to
	// remember a hash, and one to publish the majority's.
	recheck     int
	steppedDown time.Time // when it last tried to hand over; see stepDown
	// halted is set while this leader makes no decisions. Any goroutine may read it.
	halted   atomic.Pointer[halted]
	differed sync.Map // node id -> the last difference of its replica
	unheard  atomic.Pointer[[]string]
	// leaving are the ids of nodes that leave once they have no vote; hurry wakes maintainVoters.
	leaving sync.Map
	hurry   chan struct{}
	// gone are the nodes that have left, as of goneAt (fsm.View.LastLeft).
	gone   []string
	goneAt uint64
	// keys is the version of the cluster's keys. changesToken: not all nodes have dropped the last join
	// token. makingKeys: new keys are being committed. wantsKeys: see Secure; any goroutine may set it.
	keys                     uint64
	changesToken, makingKeys bool
	wantsKeys, saidLocked    atomic.Bool
	// idle is set while nothing has changed that the leader could act on.
	idle bool
	// sights is what the leader knew about each node when it last judged them, and judged their records then.
	// That is nil if there is news about a node, or time has passed.
	sights map[string]decide.Seen
	judged *fsm.Roster
	// over is closed once all proposals are answered and no more will be accepted.
	over chan struct{}
}

// sent is an order that was sent to a node.
type sent struct {
	node string
	ref  tree.Ref
}

// proposal is a command on its way into the log. The loop calls then with the result.
type proposal struct {
	cmd  fsm.Command
	size int // number of inputs
	at   time.Time
	then func(fsm.Result, error)
}

// outcome is the result of an entry.
type outcome struct {
	results []fsm.Result
	err     error
}

// sessionNews is a message from the reader of a session to the loop.
type sessionNews struct {
	s      *session
	opened bool
	closed bool
	gone   bool // the other end closed the connection: its process has ended, or hung up
	// restored: a snapshot was restored, so every node must get all its orders again.
	restored bool
	again    []string // paths whose orders it needs once more
	up       link.Up
}

// lead does the leader's work. It returns when the term or ctx ends, and so does everything
// that it starts.
func (n *Node) lead(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l := &leader{
		n: n, ctx: ctx, log: n.raft, term: n.raft.CurrentTerm(), decider: *decide.NewDecider(n.times),
		proposals: make(chan *proposal, maxWaiting), news: make(chan sessionNews, 256),
		probes: make(chan probed, 16), committed: make(chan outcome, 1), commits: make(chan []byte, 1),
		proved: make(chan error, 1), contacts: make(map[string]*contact), ordered: make(map[string]sent),
		over: make(chan struct{}), hurry: make(chan struct{}, 1),
		leases: leases{last: make(map[string]time.Duration), since: make(map[string]time.Duration), ending: make(map[string]bool)},
	}
	if !l.catchUp() {
		return
	}
	l.noteGone()
	done := make(chan struct{}, 2)
	n.wg.Go(func() { l.commit(); done <- struct{}{} })
	n.wg.Go(func() { l.maintainVoters(); done <- struct{}{} })
	n.leading.Store(l)
	l.run()
	n.leading.Store(nil)
	cancel()
	<-done
	<-done
	l.answerRest()
	close(l.over)
}

// catchUp waits until all entries of earlier terms are applied here. A leader that acted sooner
// would decide on an old state (nomad#5906).
func (l *leader) catchUp() bool {
	for l.ctx.Err() == nil {
		err := l.log.Barrier(5 * time.Second).Error()
		if err == nil {
			l.began, l.leases.barrier = time.Now(), l.clock()
			l.summed, l.first = l.began, l.log.AppliedIndex()
			l.n.rep.m.ForgetChanged() // each node gets all its orders when it connects
			l.base.Store(int64(l.n.clock()))
			l.inheritContacts()
			l.n.log.Info("leading", "term", l.term, "cluster_time", l.now())
			return true
		}
		if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipLost) || errors.Is(err, raft.ErrRaftShutdown) {
			return false
		}
		l.n.log.Warn("cannot catch up with the log yet", "why", err)
		select {
		case <-time.After(l.n.times.Tick):
		case <-l.ctx.Done():
		}
	}
	return false
}

// clock is the time since this machine booted.
func (l *leader) clock() time.Duration { return l.n.cfg.Clock() }

// now is the cluster time: the state's clock when this leader took over, plus the time that has
// passed on this machine since then. The wall clock plays no part. Any goroutine may call it.
func (l *leader) now() time.Duration {
	return time.Duration(l.base.Load()) + l.clock() - l.leases.barrier
}

// commit passes entries to raft, one at a time.
func (l *leader) commit() {
	for {
		select {
		case data := <-l.commits:
			l.n.entry <- struct{}{}
			f := l.log.Apply(data, 5*time.Second)
			o := outcome{err: f.Error()}
			if o.err == nil {
				switch r := f.Response().(type) {
				case []fsm.Result:
					o.results = r
				case error:
					o.err = r
				}
			}
			<-l.n.entry
			l.committed <- o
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
	if l.n.cfg.Bootstrap {
		l.initCluster()
	}
	l.probeFormer()
	for {
		select {
		case <-l.ctx.Done():
			return
		case p := <-l.proposals:
			l.propose(p)
		case m := <-l.news:
			l.onNews(m)
		case p := <-l.probes:
			l.onProbe(p)
		case err := <-l.proved:
			l.onProved(err)
		case o := <-l.committed:
			l.onCommitted(o)
		case <-l.n.cfg.Gossip.Changed():
			l.lookAgain()
		case <-tick.C:
			l.onTick()
		}
		l.drain()
		l.prove()
		if l.inFlight == nil {
			l.proposeNext()
		}
	}
}

// drain reads everything else that has already arrived, so that it goes into the same entry.
func (l *leader) drain() {
	for len(l.waiting) < maxBatch {
		select {
		case p := <-l.proposals:
			l.propose(p)
		case m := <-l.news:
			l.onNews(m)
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
			l.answerOne(p, err)
			return
		}
	}
	p.size, p.at = p.cmd.Inputs(), time.Now()
	l.waiting = append(l.waiting, p)
}

func (l *leader) answerOne(p *proposal, err error) {
	if p.then != nil {
		p.then(fsm.Result{}, err)
	}
}

// lookAgain has the nodes judged before the next entry.
func (l *leader) lookAgain() { l.idle, l.judged = false, nil }

func (l *leader) onTick() {
	l.lookAgain()
	l.probe()
	if time.Since(l.pinged) < l.n.times.Ping {
		return
	}
	l.pinged = time.Now()
	l.renewKeys()
	l.announceServers()
	for _, c := range l.contacts {
		if c.session != nil {
			c.session.put(func(o *outbox) { o.ping = 1 })
		}
	}
}

// proposeNext passes the next entry to raft: the waiting commands, or else what the leader
// itself finds due.
func (l *leader) proposeNext() {
	if !l.idle {
		l.idle = true
		for _, cmd := range l.due() {
			if cmd.Type == fsm.TypeNodeLost || cmd.Type == fsm.TypeNodeFenced {
				l.proposeLoss(cmd)
			} else {
				l.propose(&proposal{cmd: cmd})
			}
		}
	}
	l.refuse()
	for len(l.waiting) > 0 {
		data, err := l.pack()
		if err == nil {
			l.commits <- data
			return
		}
		l.answer(outcome{err: err})
	}
}

// pack encodes the next entry and moves its commands from waiting to inFlight. If it returns an
// error, that concerns a single command, which is alone in inFlight; no other command suffers
// from it.
func (l *leader) pack() ([]byte, error) {
	take, inputs := 0, 0
	for take < len(l.waiting) && (take == 0 || inputs+l.waiting[take].size <= maxBatch) {
		inputs += l.waiting[take].size
		if take++; l.waiting[take-1].cmd.Tree != nil || l.waiting[take-1].cmd.Batch != nil {
			break // a tree may be large, so nothing follows it in this entry
		}
	}
	for {
		entry := fsm.Entry{Time: l.now(), Wall: time.Now().UnixMilli()}
		for _, p := range l.waiting[:take] {
			entry.Commands = append(entry.Commands, p.cmd)
		}
		data, err := entry.Encode()
		if err == nil && len(data) > maxEntry {
			err = fmt.Errorf("%w: %d bytes, the limit is %d", ErrTooLarge, len(data), maxEntry)
		}
		if err == nil || take == 1 {
			l.inFlight, l.waiting = l.waiting[:take:take], l.waiting[take:]
			return data, err
		}
		take /= 2
	}
}

// onCommitted sends the orders that follow from an entry and answers its proposals.
func (l *leader) onCommitted(o outcome) {
	if o.err != nil {
		o.err = classify(o.err)
	}
	if o.err == nil {
		l.idle = false
		l.distribute() // first: a restart waits for its order, but nothing waits for an acknowledgement
		l.logFailures(o.results)
	}
	l.answer(o)
	runtime.Gosched() // the sessions send before this loop looks for more work
}

func (l *leader) answer(o outcome) {
	inFlight := l.inFlight
	l.inFlight = nil
	for i, p := range inFlight {
		var r fsm.Result
		if o.err == nil && i < len(o.results) {
			r = o.results[i]
			l.n.countCommit(p, &r)
		}
		if p.then != nil {
			p.then(r, o.err)
		}
	}
}

// classify separates errors of commands that were certainly not carried out from those that may
// have been. Raft's errors after the loss of leadership are ambiguous (raft#561).
func classify(err error) error {
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("%w (%v)", ErrNotLeader, err)
	}
	return fmt.Errorf("%w (%w)", ErrUncertain, err)
}

// answerRest answers everything that is left when the term ends.
func (l *leader) answerRest() {
	select {
	case o := <-l.committed:
		if o.err != nil {
			o.err = classify(o.err)
		}
		l.answer(o)
	default:
		l.answer(outcome{err: ErrUncertain})
	}
	for {
		select {
		case p := <-l.proposals:
			l.waiting = append(l.waiting, p)
			continue
		default:
		}
		break
	}
	for _, p := range l.waiting {
		l.answerOne(p, ErrNotLeader)
	}
}
