package fsm

import (
	"encoding/binary"
	"hash/fnv"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file limits the rate of restarts. When very many children crash at once, all over the cluster,
// immediate restarts would keep overloading what they share (a database, a network, the log). The first
// stormBurst restarts after crashes are not delayed. After that, stormRate restarts are allowed per
// second of cluster time, over all trees, and no restart is delayed by more than stormMaxDelay. The
// limiter stores only a single time, state.stormUntil.
const (
	stormRate     = 500
	stormBurst    = 1000
	stormMaxDelay = 60 * time.Second
	stormInterval = time.Second / stormRate
)

// A back-off is shortened by up to 1/jitterDivisor, so that children that crashed together do not
// restart together. It is never made longer: package spec refuses back-offs that add up to more than the
// restart window, and with the back-offs that it accepts, a child must still be able to reach its
// restart limit.
const jitterDivisor = 10

// paceRestart implements tree.Pace.
func (s *state) paceRestart(path string, epoch tree.Epoch, delay time.Duration) (time.Duration, string) {
	delay -= backoffJitter(path, epoch, delay)
	free := max(s.stormUntil, s.clock)
	s.stormUntil = free + stormInterval
	wait := min(free-s.clock-stormBurst*stormInterval, stormMaxDelay)
	if wait <= 0 {
		return delay, ""
	}
	return delay + wait, string(newMessage("paced", numberText(stormRate)))
}

// backoffJitter returns by how much a back-off is shortened, in whole milliseconds.
func backoffJitter(path string, epoch tree.Epoch, delay time.Duration) time.Duration {
	most := uint64(delay / jitterDivisor / time.Millisecond)
	if delay <= 0 || most == 0 {
		return 0
	}
	h := fnv.New64a()
	h.Write([]byte(path))
	h.Write(binary.BigEndian.AppendUint64(nil, uint64(epoch)))
	return time.Duration(mixHash(h.Sum64())%(most+1)) * time.Millisecond
}

// mixHash spreads similar FNV values. It is the finalizer of MurmurHash3.
func mixHash(x uint64) uint64 {
	x ^= x >> 33
	x *= 0xff51afd7ed558ccd
	x ^= x >> 33
	x *= 0xc4ceb9fe1a85ec53
	return x ^ x>>33
}
