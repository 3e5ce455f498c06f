package usagehistory

import (
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/wire/nodereport"
)

const (
	// Interval is how often a node records a sample.
	Interval = 30 * time.Second
	// Length is how long it keeps a sample.
	Length = time.Hour
	// MaxChildren is the number of children that can have a history on one node. Each needs about 1.6 KiB.
	MaxChildren = 5000
	// MaxPoints is the length of one history.
	MaxPoints = int(Length / Interval)
)

// UsagePoint is what a machine or a child used at one time.
type UsagePoint struct {
	Age    time.Duration `json:"age" doc:"Nanoseconds since the measurement"`
	CPU    float64       `json:"cpu" doc:"Cores in use. For a child, it is the average since the previous point"`
	Memory int64         `json:"memory" doc:"Bytes in use"`
}

// NodeHistory is what one node has recorded about its machine, or about one child.
type NodeHistory struct {
	Node   string       `json:"node" doc:"Its name"`
	Error  string       `json:"error,omitempty" doc:"Why there are no points"`
	Points []UsagePoint `json:"points,omitempty" doc:"The oldest first"`
}

// Recorder holds the history of one node. Its zero value is ready for use, and it is safe for concurrent use.
type Recorder struct {
	mu          sync.Mutex
	first, last time.Time // of the samples
	machine     series
	byPath      map[string]*series
}

type series struct {
	points []storedPoint
	// started identifies the child's run at the last point, and cpuSeconds is its processor time until then.
	started    time.Time
	cpuSeconds float64
}

// storedPoint is the compact form of a UsagePoint.
type storedPoint struct {
	second      uint32 // since Recorder.first
	cpu, memory float32
}

func (s *series) add(p storedPoint) {
	if len(s.points) == MaxPoints {
		s.points = slices.Delete(s.points, 0, 1)
	}
	s.points = append(s.points, p)
}

func (s *series) lastSecond() uint32 { return s.points[len(s.points)-1].second }

// Record adds a sample. It ignores a sample that it already has.
func (r *Recorder) Record(sample *nodereport.Sample) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !sample.At.After(r.last) {
		return
	}
	if r.first.IsZero() {
		r.first, r.byPath = sample.At, make(map[string]*series)
	}
	second := uint32(sample.At.Sub(r.first) / time.Second)
	r.machine.add(storedPoint{second, float32(sample.Machine.CPU), float32(sample.Machine.Memory)})
	var newChildren []*nodereport.ChildUsage
	for i := range sample.Children {
		c := &sample.Children[i]
		switch s := r.byPath[c.Path]; {
		case c.Waiting != "": // it has no process
		case s == nil:
			newChildren = append(newChildren, c)
		default:
			s.addChildUsage(c, second, sample.At.Sub(r.last))
		}
	}
	r.forgetStoppedChildren(second, len(r.byPath)+len(newChildren) > MaxChildren)
	for _, c := range newChildren[:min(len(newChildren), MaxChildren-len(r.byPath))] {
		r.byPath[c.Path] = new(series)
		r.byPath[c.Path].addChildUsage(c, second, 0)
	}
	r.last = sample.At
}

// addChildUsage adds a point. c.CPU covers only the time since anybody last read the meter, so the average over the
// whole interval is computed from the counter if the run is still the same.
func (s *series) addChildUsage(c *nodereport.ChildUsage, second uint32, elapsed time.Duration) {
	cpu := c.CPU
	if elapsed > 0 && s.started.Equal(c.Started) {
		cpu = max(0, c.CPUSeconds-s.cpuSeconds) / elapsed.Seconds()
	}
	s.started, s.cpuSeconds = c.Started, c.CPUSeconds
	s.add(storedPoint{second, float32(cpu), float32(c.Memory)})
}

// forgetStoppedChildren forgets the children that have not run for an hour. If room is needed, it forgets all
// children that do not run now.
func (r *Recorder) forgetStoppedChildren(second uint32, needsRoom bool) {
	maps.DeleteFunc(r.byPath, func(_ string, s *series) bool {
		stoppedFor := time.Duration(second-s.lastSecond()) * time.Second
		return stoppedFor > Length || needsRoom && stoppedFor > 0
	})
}

// Points returns the history of a child, oldest first. For an empty path it returns the history of the machine.
func (r *Recorder) Points(path string, now time.Time) (points []UsagePoint) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.byPath[path]
	if path == "" {
		s = &r.machine
	}
	if s == nil {
		return nil
	}
	for _, p := range s.points {
		age := now.Sub(r.first) - time.Duration(p.second)*time.Second
		if age <= Length {
			points = append(points, UsagePoint{Age: age, CPU: math.Round(1e4*float64(p.cpu)) / 1e4, Memory: int64(p.memory)})
		}
	}
	return points
}
