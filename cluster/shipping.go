package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/decide"
)

// shipping is the leader's side of files and volumes. Package internal/leader implements it and describes its methods.
type shipping interface {
	decide.FileIndex
	BeginTerm(ctx context.Context, term uint64) (run func())
	NoteChangedPaths(paths []string)
	WhyNotVoter(id string) (why string, failed bool)
	ChangeServers(ctx context.Context, voters []string, change func() error) (waitsFor string, err error)
}

// SetShipping makes the node distribute files and move volumes while it leads. Package node calls it before Run; other
// programs have no use for it.
func (n *Node) SetShipping(s shipping) { n.shipping = s }

// errWaitsForFiles means that a change of the voters must wait until nodes have fetched files.
var errWaitsForFiles = errors.New("the change waits for files")

// beginShipping prepares the work on files and volumes for this term, and returns the function that does it.
func (l *leader) beginShipping() (run func()) {
	if l.n.shipping == nil {
		return func() {}
	}
	l.decider.SetFileIndex(l.n.shipping)
	return l.n.shipping.BeginTerm(l.ctx, l.term)
}

// changeServer calls change, which changes one server of raft's configuration, unless that would put shipped files at risk
// (P21). votes says whether the server has a vote afterwards.
func (l *leader) changeServer(id string, votes bool, change func() error) error {
	if l.n.shipping == nil {
		return change()
	}
	var voters []string
	for _, s := range l.n.voters() {
		if string(s.ID) != id {
			voters = append(voters, string(s.ID))
		}
	}
	if votes {
		voters = append(voters, id)
	}
	why, err := l.n.shipping.ChangeServers(l.ctx, voters, change)
	if why != "" {
		l.noteWaitForFiles(why)
		return errWaitsForFiles
	}
	if err == nil {
		l.voters.waitsForFiles.Store(nil)
	}
	return err
}

// holdBackCandidates keeps the servers that lack shipped files from being promoted. It returns those that cannot fetch them.
func (l *leader) holdBackCandidates(cands []decide.Candidate) (failed []string) {
	for i := range cands {
		c := &cands[i]
		if l.n.shipping == nil || !c.Server || c.Voter || !c.Healthy {
			continue
		}
		why, hasFailed := l.n.shipping.WhyNotVoter(c.ID)
		if why == "" {
			continue
		}
		c.Caught = false
		l.noteWaitForFiles(why)
		if hasFailed {
			failed = append(failed, c.ID)
		}
	}
	return failed
}

// nextVoterChange is decide.Voters with regard to shipped files. While a server cannot fetch them, a further node is added,
// and the first that is ready gets the vote.
func (l *leader) nextVoterChange(cands []decide.Candidate) (decide.Change, bool) {
	failed := l.holdBackCandidates(cands)
	if c, ok := decide.Voters(cands); ok || len(failed) == 0 {
		return c, ok
	}
	for i := range cands {
		cands[i].Tried = cands[i].Tried || slices.Contains(failed, cands[i].ID)
	}
	c, ok := decide.Voters(cands)
	return c, ok && c.Verb == "add"
}

// noteWaitForFiles records why the voters do not change, for a node that wants to leave.
func (l *leader) noteWaitForFiles(why string) {
	l.voters.waitsForFiles.Store(&fileWait{why: why, at: time.Now()})
}

// fileWait says that a change of the voters had to wait for files.
type fileWait struct {
	why string
	at  time.Time
}

// whyVotersWait returns why a change of the voters is waiting for files, or "" if none is.
func (l *leader) whyVotersWait() string {
	// A change that was refused is tried again after twice the longer of these intervals.
	if w := l.voters.waitsForFiles.Load(); w != nil && time.Since(w.at) < 4*max(l.n.times.Steward, l.n.times.Ping) {
		return w.why
	}
	return ""
}
