package share

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// sampleSize is how many claims a full pool compares. It is unlikely to miss a holder of more than 2 % of the places.
const sampleSize = 256

// User is what occupies a place. Its methods are called with the pool's lock held, and must not block.
type User interface {
	// StalledFor returns for how long the user has waited for its client, or 0 if that is not yet unusual.
	StalledFor(now time.Time) time.Duration
	// GiveWay ends the user, whose place is gone.
	GiveWay(Blame)
}

// Claim is the place of one user. The zero value has no place.
type Claim struct {
	user   User // nil without a place
	holder Holder
	index  int // in Pool.claims
	number uint64
}

// Pool is a limited number of places. Set its exported fields before the first call.
type Pool struct {
	// Limit is the number of places without the reserve. If it is 0, the pool admits everybody and counts nothing.
	Limit int
	// OnLimit is called, with the lock held, when a claim is refused or ended.
	OnLimit func(Blame)

	mu       sync.Mutex
	claims   []*Claim
	held     Tally
	admitted uint64
	random   rand.PCG
}

// WithReserve returns the largest number of claims in a pool with this limit.
func WithReserve(limit int) int { return limit + limit/16 }

// Admit gives c a place, or says why it gets none.
func (p *Pool) Admit(c *Claim, user User, holder Holder) (refusal Blame, ok bool) {
	if p.Limit == 0 {
		return Blame{}, true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.claims) >= p.Limit && !p.makeRoomFor(holder) {
		refusal = p.held.BlameOf(holder)
		p.OnLimit(refusal)
		return refusal, false
	}
	p.admitted++
	*c = Claim{user: user, holder: holder, index: len(p.claims), number: p.admitted}
	p.claims = append(p.claims, c)
	p.held.Add(holder, +1)
	return Blame{}, true
}

// Release frees the place of c, if it has one.
func (p *Pool) Release(c *Claim) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.user != nil {
		p.removeClaim(c)
	}
}

// SetHolder changes for whom c is held, if it still has a place.
func (p *Pool) SetHolder(c *Claim, holder Holder) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.user != nil && c.holder != holder {
		p.held.Add(c.holder, -1)
		p.held.Add(holder, +1)
		c.holder = holder
	}
}

func (p *Pool) removeClaim(c *Claim) {
	last := len(p.claims) - 1
	p.claims[last].index = c.index
	p.claims[c.index] = p.claims[last]
	p.claims = slices.Delete(p.claims, last, last+1)
	p.held.Add(c.holder, -1)
	c.user = nil
}

// makeRoomFor applies the rules in the package comment. It returns false if the holder is refused.
func (p *Pool) makeRoomFor(holder Holder) bool {
	heaviest, stalled := p.findCandidates(time.Now())
	switch {
	case 4*stalled.weight >= 3*heaviest.weight:
		p.endClaim(stalled.claim)
	case p.held.WeightOf(holder)+1 >= heaviest.weight:
		return false
	case len(p.claims) >= WithReserve(p.Limit):
		p.endClaim(heaviest.claim)
	}
	return true
}

func (p *Pool) endClaim(c *Claim) {
	blame := p.held.BlameOf(c.holder)
	c.user.GiveWay(blame)
	p.removeClaim(c)
	p.OnLimit(blame)
}

// candidate is a claim that may have to give way. rank decides between equal weights.
type candidate struct {
	claim  *Claim
	weight int
	rank   uint64
}

func compareCandidates(a, b candidate) int {
	return cmp.Or(cmp.Compare(a.weight, b.weight), cmp.Compare(a.rank, b.rank))
}

// findCandidates returns the newest of the heaviest claims, and the heaviest stalled claim that has waited longest.
func (p *Pool) findCandidates(now time.Time) (heaviest, stalled candidate) {
	for i := range min(len(p.claims), sampleSize) {
		if len(p.claims) > sampleSize {
			i = int(p.random.Uint64() % uint64(len(p.claims)))
		}
		c := p.claims[i]
		next := candidate{c, p.held.WeightOf(c.holder), c.number}
		if compareCandidates(next, heaviest) > 0 {
			heaviest = next
		}
		next.rank = uint64(c.user.StalledFor(now))
		if next.rank > 0 && compareCandidates(next, stalled) > 0 {
			stalled = next
		}
	}
	return heaviest, stalled
}

// Shed ends claims whose sizes add up to a fraction of all sizes, but stops when no more than floor is left. Weights are sums
// of sizes here, and the heaviest claims go first. It returns who gave way first, or false if nobody did.
func (p *Pool) Shed(fraction float64, floor int, sizeOf func(User) int) (first Blame, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var sizes Tally
	all, left := make([]candidate, len(p.claims)), 0
	for i, c := range p.claims {
		size := sizeOf(c.user)
		all[i] = candidate{claim: c, rank: uint64(size)}
		sizes.Add(c.holder, size)
		left += size
	}
	for i := range all {
		all[i].weight = sizes.WeightOf(all[i].claim.holder)
	}
	slices.SortFunc(all, compareCandidates)
	goal := max(floor, int(float64(left)*(1-fraction)))
	for i := len(all) - 1; i >= 0 && left > goal; i-- {
		c := all[i].claim
		blame := sizes.BlameOf(c.holder)
		c.user.GiveWay(blame)
		p.removeClaim(c)
		left -= int(all[i].rank)
		if !ok {
			first, ok = blame, true
		}
	}
	return first, ok
}
