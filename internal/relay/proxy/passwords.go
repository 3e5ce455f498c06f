package proxy

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay/share"
	"github.com/selfware/selfware/internal/syntax/htpasswd"
)

// This file checks the passwords of basic_auth. bcrypt is slow on purpose, so a correct password is remembered, and all
// others take turns.

const (
	// After a check, the next one waits for passwordRest times as long. So checks use at most a quarter of one core.
	passwordRest    = 3
	maxPasswordWait = 10 * time.Second
	// maxWaitingPerClient keeps one address from filling the node with requests that wait.
	maxWaitingPerClient = 256
)

// passwordFile is a parsed secret. It has no accounts if the secret is missing or invalid.
type passwordFile struct {
	text     []byte
	accounts map[string]*account
	// decoy is the hash with which the password of an unknown user is compared, so that the refusal takes as long.
	decoy string
}

type account struct {
	hash string
	// accepted is the digest of the password that has last matched the hash.
	accepted atomic.Pointer[[sha256.Size]byte]
}

// loadPasswordFile returns previous if the text has not changed. previous may be nil.
func loadPasswordFile(text []byte, previous *passwordFile) *passwordFile {
	if previous != nil && bytes.Equal(previous.text, text) {
		return previous
	}
	f := &passwordFile{text: text, accounts: make(map[string]*account)}
	users, _ := htpasswd.Parse(text) // the API has checked it
	for name, hash := range users {
		f.accounts[name] = &account{hash: hash}
		f.decoy = max(f.decoy, hash)
	}
	return f
}

func (a *account) digestOf(password string) [sha256.Size]byte {
	return sha256.Sum256([]byte(a.hash + password))
}

func (f *passwordFile) wasAccepted(user, password string) bool {
	a := f.accounts[user]
	if a == nil {
		return false
	}
	accepted, digest := a.accepted.Load(), a.digestOf(password)
	return accepted != nil && subtle.ConstantTimeCompare(accepted[:], digest[:]) == 1
}

func (f *passwordFile) matchesHash(user, password string) bool {
	a := f.accounts[user]
	if a == nil {
		_ = bcrypt.CompareHashAndPassword([]byte(f.decoy), []byte(password))
		return false
	}
	if bcrypt.CompareHashAndPassword([]byte(a.hash), []byte(password)) != nil {
		return false
	}
	a.accepted.Store(new(a.digestOf(password)))
	return true
}

// checkPassword reports whether a request has the password of a user in f. If not, it answers the request.
func (s *Server) checkPassword(x *exchange, r *http.Request, f *passwordFile) bool {
	if len(f.accounts) == 0 {
		http.Error(x, "This site cannot check passwords right now.", http.StatusServiceUnavailable)
		return false
	}
	user, password, isGiven := r.BasicAuth()
	isRight := isGiven && f.wasAccepted(user, password)
	check := func() { isRight = f.wasAccepted(user, password) || f.matchesHash(user, password) }
	if isGiven && !isRight && !s.passwords.runInTurn(r.Context(), x.holder, check) {
		if r.Context().Err() != nil {
			answerFailure(x, r, r.Context().Err())
			return false
		}
		s.limits.recordBlame(site.LimitPasswords, s.passwords.blameOf(x.holder))
		http.Error(x, "Too many passwords are being tried. Try again in a moment.", http.StatusTooManyRequests)
		return false
	}
	if !isRight {
		x.Header().Set("WWW-Authenticate", `Basic realm="`+x.route.key+`", charset="UTF-8"`)
		http.Error(x, "This site needs a user name and a password.", http.StatusUnauthorized)
		return false
	}
	x.user = user
	return true
}

// passwordQueue runs one check at a time. The next turn goes to the site and the client that have recently asked for the
// fewest, so those who guess wait behind everybody else. The zero value is ready to use.
type passwordQueue struct {
	mu      sync.Mutex
	isBusy  bool
	waiting []*passwordTurn
	// asked counts the turns that were asked for since countedFrom.
	asked       share.Tally
	countedFrom time.Time
}

type passwordTurn struct {
	share.Holder
	begins chan struct{}
}

// runInTurn calls check, or returns false if its turn does not come in time.
func (q *passwordQueue) runInTurn(ctx context.Context, holder share.Holder, check func()) bool {
	turn := &passwordTurn{holder, make(chan struct{})}
	if !q.addTurn(turn) {
		return false
	}
	select {
	case <-turn.begins:
	case <-ctx.Done():
	case <-time.After(maxPasswordWait):
	}
	if q.withdrawTurn(turn) {
		return false
	}
	began := time.Now()
	check()
	time.AfterFunc(passwordRest*time.Since(began), q.beginNextTurn)
	return true
}

func (q *passwordQueue) addTurn(turn *passwordTurn) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if time.Since(q.countedFrom) > site.RecentTime {
		q.countedFrom = time.Now()
		q.asked = share.Tally{}
		for _, other := range q.waiting {
			q.asked.Add(other.Holder, 1)
		}
	}
	q.asked.Add(turn.Holder, 1)
	if !q.isBusy {
		q.isBusy = true
		close(turn.begins)
		return true
	}
	own := 0
	for _, other := range q.waiting {
		if other.Holder == turn.Holder {
			own++
		}
	}
	if own >= maxWaitingPerClient {
		return false
	}
	q.waiting = append(q.waiting, turn)
	return true
}

// withdrawTurn returns false if the turn has begun.
func (q *passwordQueue) withdrawTurn(turn *passwordTurn) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.removeWaiting(turn)
}

func (q *passwordQueue) removeWaiting(turn *passwordTurn) bool {
	i := slices.Index(q.waiting, turn)
	if i >= 0 {
		q.waiting = slices.Delete(q.waiting, i, i+1)
	}
	return i >= 0
}

func (q *passwordQueue) beginNextTurn() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.isBusy = len(q.waiting) > 0
	if !q.isBusy {
		return
	}
	next := slices.MinFunc(q.waiting, func(a, b *passwordTurn) int {
		return cmp.Compare(q.asked.WeightOf(a.Holder), q.asked.WeightOf(b.Holder))
	})
	q.removeWaiting(next)
	close(next.begins)
}

func (q *passwordQueue) blameOf(holder share.Holder) share.Blame {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.asked.BlameOf(holder)
}
