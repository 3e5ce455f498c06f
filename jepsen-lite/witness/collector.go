package witness

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

const (
	// recordInterval is how often the heartbeats of a steadily running life are recorded.
	recordInterval = 200 * time.Millisecond
	// stallThreshold is the pause between two heartbeats above which both are recorded.
	stallThreshold = 5 * Pace
	// maxBeatAge is how late a heartbeat may arrive for its own timestamp to be used.
	maxBeatAge = time.Minute
)

// Collector listens for witnesses and records their messages.
type Collector struct {
	lis      *net.UnixListener
	beats    *history.Stream[history.Beat]
	attempts *history.Stream[history.Attempt]
	stored   *history.Stream[history.Stored]
	readers  sync.WaitGroup

	starts, lifeline *os.File // the pipes for sleepers

	mu              sync.Mutex
	lives           int
	running         map[int]*life // the lives that run now, by number
	registers       map[string]*register
	crashesDisabled bool
	closed          bool
}

// life is a witness that is connected.
type life struct {
	history.Beat                // the Born beat
	conn         io.WriteCloser // for a sleeper, its pidfd, which ignores commands
	lastBeat     history.Time   // its latest heartbeat
	lastRecorded history.Time   // its latest heartbeat that was recorded
}

// register is a counter that remembers the newest epoch that incremented it.
type register struct{ generation, epoch, value uint64 }

// Collect listens on the socket name in the folder place, and records into the folder dir.
func Collect(place, name, dir string) (*Collector, error) {
	c := &Collector{running: make(map[int]*life), registers: make(map[string]*register)}
	err := makeValuesDir(place)
	if err != nil {
		return nil, fmt.Errorf("cannot make a folder for witnesses: %w", err)
	}
	path := filepath.Join(place, name)
	if c.lis, err = net.ListenUnix("unix", &net.UnixAddr{Name: path, Net: "unix"}); err != nil {
		return nil, fmt.Errorf("cannot listen to witnesses: %w", err)
	}
	if err := os.Chmod(path, 0o777); err != nil { // children may be other users
		return nil, fmt.Errorf("cannot listen to witnesses: %w", err)
	}
	if c.beats, err = history.Create[history.Beat](dir, history.FileBeats); err != nil {
		return nil, err
	}
	if c.attempts, err = history.Create[history.Attempt](dir, history.FileAttempts); err != nil {
		return nil, err
	}
	if c.stored, err = history.Create[history.Stored](dir, history.FileStored); err != nil {
		return nil, err
	}
	if c.starts, err = createNamedPipe(path + startsPipe); err != nil {
		return nil, err
	}
	if c.lifeline, err = createNamedPipe(path + lifelinePipe); err != nil {
		return nil, err
	}
	c.readers.Go(c.acceptWitnesses)
	c.readers.Go(c.acceptSleepers)
	return c, nil
}

func (c *Collector) acceptWitnesses() {
	for {
		conn, err := c.lis.Accept()
		if err != nil {
			return // closed
		}
		c.readers.Go(func() { c.serveWitness(conn) })
	}
}

// serveWitness records the messages of one witness until its connection closes.
func (c *Collector) serveWitness(conn net.Conn) {
	defer conn.Close()
	lines := bufio.NewScanner(conn)
	if !lines.Scan() {
		return
	}
	l := &life{conn: conn}
	if json.Unmarshal(lines.Bytes(), &l.Beat) != nil || !c.recordStart(l) {
		return
	}
	for lines.Scan() {
		word, stamp, _ := strings.Cut(lines.Text(), " ")
		if word == storedWord {
			c.recordStored(l, stamp)
			continue
		}
		at, now := history.Time(0), history.Now()
		fmt.Sscan(stamp, &at)
		if at > now || now.Sub(at) > maxBeatAge {
			at = now
		}
		c.recordMessage(l, word, at)
	}
	c.recordDisconnect(l)
}

func (c *Collector) recordStart(l *life) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	c.lives++
	l.Life = c.lives
	l.lastBeat, l.lastRecorded = l.Time, l.Time
	c.running[l.Life] = l
	c.beats.Put(l.Beat)
	if c.crashesDisabled {
		fmt.Fprintln(l.conn, "calm")
	}
	return true
}

func (c *Collector) recordMessage(l *life, word string, at history.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch word {
	case "add":
		c.tryIncrement(l, at)
		fallthrough
	case "here":
		if at.Sub(l.lastBeat) > stallThreshold {
			c.recordLastBeat(l)
		}
		stalled := at.Sub(l.lastBeat) > stallThreshold
		l.lastBeat = at
		if stalled || at.Sub(l.lastRecorded) >= recordInterval {
			c.recordLastBeat(l)
		}
	case "term", "ends":
		c.recordLastBeat(l)
		l.lastBeat, l.lastRecorded = at, at
		c.beats.Put(history.Beat{Time: at, Type: map[string]history.BeatType{"term": history.Term, "ends": history.Ends}[word], Life: l.Life})
	}
}

// recordStored records a report about a volume or shipped files. A line that a kill has cut short acknowledges nothing.
func (c *Collector) recordStored(l *life, text string) {
	var s history.Stored
	if json.Unmarshal([]byte(text), &s) == nil {
		s.Life, s.Child, s.Node = l.Life, l.Child, l.Node
		c.stored.Put(s)
	}
}

// recordLastBeat records the latest heartbeat of l, unless it is already recorded.
func (c *Collector) recordLastBeat(l *life) {
	if l.lastBeat > l.lastRecorded {
		c.beats.Put(history.Beat{Time: l.lastBeat, Type: history.Here, Life: l.Life})
		l.lastRecorded = l.lastBeat
	}
}

// tryIncrement adds one to the register of the life's child, unless the life's epoch is outdated. It
// records the attempt either way.
func (c *Collector) tryIncrement(l *life, at history.Time) {
	r := c.registers[l.Child]
	if r == nil {
		r = &register{}
		c.registers[l.Child] = r
	}
	newer := l.Generation > r.generation || l.Generation == r.generation && l.Epoch >= r.epoch
	if newer {
		r.generation, r.epoch = l.Generation, l.Epoch
		r.value++
	}
	c.attempts.Put(history.Attempt{
		Time: at, Life: l.Life, Child: l.Child, Generation: l.Generation, Epoch: l.Epoch, Accepted: newer, Value: r.value,
	})
}

func (c *Collector) recordDisconnect(l *life) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recordLastBeat(l)
	delete(c.running, l.Life)
	c.beats.Put(history.Beat{Time: history.Now(), Type: history.Gone, Life: l.Life})
}

// Calm disables the scripted crashes of all current and future witnesses.
func (c *Collector) Calm() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.crashesDisabled = true
	for _, l := range c.running {
		fmt.Fprintln(l.conn, "calm")
	}
}

// Running returns the number of running lives of each child.
func (c *Collector) Running() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := make(map[string]int)
	for _, l := range c.running {
		n[l.Child]++
	}
	return n
}

// On returns the number of running lives on a node.
func (c *Collector) On(node string) (n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, l := range c.running {
		if l.Node == node {
			n++
		}
	}
	return n
}

// Lives returns how many lives have started so far.
func (c *Collector) Lives() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.lives
}

// Close stops collecting. Witnesses that still run then exit by themselves.
func (c *Collector) Close() error {
	c.mu.Lock()
	c.closed = true
	for _, l := range c.running {
		l.conn.Close()
	}
	c.mu.Unlock()
	c.lis.Close()
	for _, pipe := range []*os.File{c.starts, c.lifeline} {
		os.Remove(pipe.Name())
		pipe.Close()
	}
	c.readers.Wait()
	return errors.Join(c.beats.Close(), c.attempts.Close(), c.stored.Close())
}
