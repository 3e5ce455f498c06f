package proxy

import (
	"context"
	"net/http"
	"sync"
	"time"
)

// This file sends a GET or HEAD to a second instance if the node of the first becomes unreachable. The first attempt goes on,
// because that node may return before another instance is ready. The answer that begins first wins.

// lateTime is how long a request waits before a goroutine begins to watch its node. A quick request costs only a timer.
const lateTime = time.Second

// attempt is the result of sending a request on a connection.
type attempt struct {
	conn   *programConn
	answer *http.Response
	err    error
}

// race is the second attempt of a request. The requests on one connection share a race, until one of them is late.
type race struct {
	timer   *time.Timer
	request *http.Request
	// stopWaiting ends the wait for a second connection. It is called under mu.
	stopWaiting context.CancelFunc
	result      chan attempt // of the second attempt; its capacity is 1

	mu             sync.Mutex
	second, winner *programConn
}

// awaitEitherAnswer is like awaitWatchedAnswer, for a request that may be repeated. The caller must close the connection of the
// result, which may be another than c. An attempt that fails leaves the request to the other attempt, if that has begun.
func (s *Server) awaitEitherAnswer(c *programConn, r *http.Request) attempt {
	race := s.beginRace(c, r)
	first := attempt{conn: c}
	first.answer, first.err = s.awaitWatchedAnswer(c, r)
	if race.timer.Stop() {
		race.request = nil
		return first
	}
	c.race = nil
	second := race.closeEntries()
	switch {
	case second == nil:
		return first
	case first.err == nil && race.claimVictory(c):
		second.close()
		return first
	}
	c.close()
	return <-race.result
}

// beginRace arranges that runSecondAttempt is called if the request on c is late.
func (s *Server) beginRace(c *programConn, r *http.Request) *race {
	if c.race != nil {
		c.race.request = r
		c.race.timer.Reset(lateTime)
		return c.race
	}
	waiting, stopWaiting := context.WithCancel(context.Background())
	race := &race{request: r, stopWaiting: stopWaiting, result: make(chan attempt, 1)}
	race.timer = time.AfterFunc(lateTime, func() { s.runSecondAttempt(waiting, race, c) })
	c.race = race
	return race
}

// runSecondAttempt repeats the request as soon as there is a reason and a connection, unless waiting ends first.
func (s *Server) runSecondAttempt(waiting context.Context, race *race, first *programConn) {
	gate := first.gate.AwaitAlternative(waiting)
	if gate == nil {
		return
	}
	c, err := s.newProgramConn(waiting, gate, first.key.route, first.key.http2)
	if err != nil {
		return
	}
	if !race.enter(waiting, c) {
		c.close()
		return
	}
	r := race.request.WithContext(race.request.Context()) // a copy, because the first attempt still uses the request
	exchangeOf(r).hasSeenOutage.Store(true)
	second := attempt{conn: c}
	second.answer, second.err = s.awaitWatchedAnswer(c, r)
	if second.err == nil && race.claimVictory(c) {
		first.close()
	} else {
		c.close()
	}
	race.result <- second
}

// enter makes c the second connection. It returns false if the first attempt has ended.
func (race *race) enter(waiting context.Context, c *programConn) bool {
	race.mu.Lock()
	defer race.mu.Unlock()
	if waiting.Err() == nil {
		race.second = c
	}
	return race.second != nil
}

// closeEntries is called when the first attempt has ended. It returns the second connection, or nil if there will be none.
func (race *race) closeEntries() *programConn {
	race.mu.Lock()
	defer race.mu.Unlock()
	race.stopWaiting()
	return race.second
}

// claimVictory reports whether the answer on c is the first that has begun.
func (race *race) claimVictory(c *programConn) bool {
	race.mu.Lock()
	defer race.mu.Unlock()
	if race.winner == nil {
		race.winner = c
	}
	return race.winner == c
}
