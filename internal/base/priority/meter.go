package priority

import (
	"sync"
	"time"
)

const (
	// A Meter counts at most maxPieceTime for one piece of work, because a longer piece has waited for something.
	maxPieceTime = time.Millisecond
	// meterStep is how much work a Meter adds up before it rests.
	meterStep = 2 * time.Millisecond
)

// Meter slows down bulk work that comes in small pieces. The time between the pieces counts as rest, so occasional
// work is never delayed. Goroutines that use the same Meter get the share of one process together.
type Meter struct {
	load func() float64
	stop <-chan struct{}

	mu        sync.Mutex // held during a rest
	stepBegan time.Time
	worked    time.Duration // in this step
}

// NewMeter returns a Meter that does not rest any more once stop is closed.
func NewMeter(stop <-chan struct{}) *Meter { return &Meter{load: Load, stop: stop} }

// RestSince counts the piece of work that began at the given time, and rests if that is due. Call it without holding
// a lock.
func (m *Meter) RestSince(began time.Time) {
	if !raised.Load() {
		return
	}
	piece := min(time.Since(began), maxPieceTime)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.worked += piece
	if m.worked < meterStep {
		return
	}
	if rest := m.worked + restTime(m.worked, m.load()) - max(m.worked, time.Since(m.stepBegan)); rest > 0 {
		select {
		case <-time.After(rest):
		case <-m.stop:
		}
	}
	m.stepBegan, m.worked = time.Now(), 0
}
