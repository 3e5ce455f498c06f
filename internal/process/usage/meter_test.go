package usage

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/nodereport"
)

const cgroup = "/cg/unit/selfware-1-2-abc/7/"

var began = time.Unix(1e9, 0)

// kernel writes the files that a meter reads.
func kernel(t *testing.T, m *Meter, files map[string]string) {
	for name, text := range files {
		os.MkdirAll(filepath.Dir(m.files.root+name), 0o755)
		if err := os.WriteFile(m.files.root+name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func stat(group, ticks, pages int) string {
	return fmt.Sprintf("9 (a) 1 (b) S 1 %d 1 0 -1 0 0 0 0 0 %d 0 100 0 20 0 1 0 5 4096 %d 0", group, ticks, pages)
}

// meterOf has a child of the processes 10 and 11, beside a stranger and a child that has ended.
func meterOf(t *testing.T, runs ...Run) *Meter {
	runs = append(runs, Run{Path: "a", PID: 12}, Run{Path: "a", PID: 10, Started: began}, Run{Path: "b", PID: 99})
	m := &Meter{runs: func() []Run { return slices.Clone(runs) }, last: new(nodereport.Sample), files: fileReader{root: t.TempDir()}}
	kernel(t, m, map[string]string{
		"/proc/self/cgroup": "0::/unit/node\n", "/proc/self/mounts": "x /cg cgroup2 rw\n", "/proc/10/cgroup": "1:cpu:/\n0::/unit/selfware-1-2-abc/7/sub\n",
		"/proc/10/stat": stat(10, 100, 30), "/proc/11/stat": stat(10, 100, 5), "/proc/12/stat": stat(12, 900, 900),
		"/proc/10/statm": "99 30 10", "/proc/11/statm": "99 5 1",
		cgroup + "cpu.stat": "usage_usec 5000000\n", cgroup + "cgroup.procs": "10\n11\n", cgroup + "pids.max": "max\n",
	})
	return m
}

func TestSources(t *testing.T) {
	resident := nodereport.ChildUsage{CPUSeconds: 5, Memory: 35 * pageSize, MemoryPeak: 35 * pageSize}
	byGroup := nodereport.ChildUsage{CPUSeconds: 4, Memory: 35 * pageSize, MemoryPeak: 35 * pageSize}
	for name, c := range map[string]struct {
		files map[string]string
		want  nodereport.ChildUsage
	}{
		"no controller":          {nil, resident},
		"a late controller":      {map[string]string{cgroup + "memory.current": "4096"}, resident},
		"no cgroup":              {map[string]string{"/proc/10/cgroup": "0::/unit/node\n"}, byGroup},
		"the cgroup of its node": {map[string]string{"/proc/self/cgroup": "0::/unit/selfware-1-2-abc/7\n"}, byGroup},
		"limits": {map[string]string{
			cgroup + "memory.max": "1000", cgroup + "memory.current": "900", cgroup + "memory.stat": "active_file 1\ninactive_file 100\n", cgroup + "memory.peak": "950",
			cgroup + "pids.max": "8", cgroup + "pids.current": "3", cgroup + "cpu.max": "50000 100000", cgroup + "cpu.stat": "usage_usec 1000000\nthrottled_usec 2000000\n",
		}, nodereport.ChildUsage{CPUSeconds: 1, Throttled: 2, CPULimit: 0.5, Memory: 800, MemoryPeak: 950, MemoryLimit: 1000, Tasks: 3, TaskLimit: 8}},
	} {
		m := meterOf(t)
		kernel(t, m, c.files)
		c.want.Path, c.want.Started, c.want.Processes, c.want.CPU = "a", began, 2, c.want.CPUSeconds/10
		if m.takeSample(began.Add(10 * time.Second)); !slices.Equal(m.last.Children, []nodereport.ChildUsage{c.want}) {
			t.Errorf("%s: %+v, want %+v", name, m.last.Children, c.want)
		}
	}
}

func TestSecondReading(t *testing.T) {
	m := meterOf(t)
	kernel(t, m, map[string]string{"/proc/stat": "cpu  10 0 0 10\ncpu0\ncpu1\n"})
	m.takeSample(began.Add(time.Minute))
	kernel(t, m, map[string]string{
		"/proc/stat": "cpu  30 0 5 80 5\ncpu0\ncpu1\n", "/proc/pressure/io": "some avg10=25.00 avg60=1\n", "/proc/pressure/cpu": "some avg10=2.00 avg60=1\n",
		cgroup + "cpu.stat": "usage_usec 35000000\n", cgroup + "cgroup.procs": "10\n",
	})
	m.takeSample(began.Add(2 * time.Minute))
	c, u := m.last.Children[0], m.last.Machine
	if c.CPU != 0.5 || c.Memory != 30*pageSize || c.MemoryPeak != 35*pageSize || u.CPU != 0.5 || u.Pressure != 0.25 || u.PressureOn != "io" {
		t.Errorf("%+v\n%+v", c, u)
	}
}

func TestCostIsBounded(t *testing.T) {
	runs := make([]Run, 5000)
	for i := range runs {
		runs[i] = Run{Path: fmt.Sprint("shop/", i), PID: 10}
	}
	heap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	m := meterOf(t, runs...)
	before := heap()
	cost := measureCPUTime(func() { m.Read() })
	each, rest := (heap()-before)/len(runs), m.expires.Sub(m.last.At)
	t.Logf("%d bytes a child; %v, reused for %v", each, cost, rest)
	if first := m.last; each > 1024 || rest < 100*cost || m.Read() != first && m.last.At.Sub(first.At) < rest {
		t.Error("more than 1 KiB a child, or than 1 % of a core")
	}
}

func TestOneSlowWriteDoesNotCount(t *testing.T) {
	var w Writes
	w.Observe(time.Millisecond)
	for _, want := range []float64{0.001, 1} {
		w.Observe(time.Second)
		if got, _ := w.recentP99(time.Now()); got != want {
			t.Errorf("p99 %v, want %v", got, want)
		}
	}
	if _, of := w.recentP99(time.Now().Add(writesWindow)); of != 0 {
		t.Errorf("%d old writes count", of)
	}
}

func TestSustainedPressure(t *testing.T) {
	const high = "some avg10=99.00 avg60=95.00 avg300=90.00 total=1\n"
	for name, c := range map[string]struct {
		age            time.Duration
		resource, text string
		stat           string
		want           float64
	}{
		"sustained":      {time.Hour, "cpu", high, "cpu  90 0 0 10 0", 0.9},
		"a young node":   {time.Minute, "cpu", high, "cpu  90 0 0 10 0", 0},
		"only throttled": {time.Hour, "cpu", high, "cpu  10 0 0 90 0", 0},
		"a slow disk":    {time.Hour, "io", high, "cpu  10 0 0 90 0", 0.9},
		"a peak":         {time.Hour, "io", "some avg10=99.00 avg60=60.00 avg300=20.00\n", "cpu  10 0 0 90 0", 0.2},
		"over":           {time.Hour, "io", "some avg10=0.00 avg60=30.00 avg300=85.00\n", "cpu  10 0 0 90 0", 0.3},
	} {
		m := meterOf(t)
		m.created = began
		kernel(t, m, map[string]string{"/proc/stat": c.stat + "\ncpu0\ncpu1\n", "/proc/pressure/" + c.resource: c.text})
		if got := m.measureMachine(began.Add(c.age)).SustainedPressure; got != c.want {
			t.Errorf("%s: the sustained pressure is %v, want %v", name, got, c.want)
		}
	}
}

func TestClosedPortKeepsItsFirstTime(t *testing.T) {
	var c nodereport.ChildUsage
	setFacts(&c, nodereport.ChildFacts{ClosedPort: "http"}, began)
	setFacts(&c, nodereport.ChildFacts{ClosedPort: "http"}, began.Add(time.Minute))
	if !c.Notable() || !c.ClosedSince.Equal(began) {
		t.Errorf("after two readings of a closed port: %+v", c)
	}
	setFacts(&c, nodereport.ChildFacts{}, began.Add(time.Hour))
	if c.Notable() || !c.ClosedSince.IsZero() {
		t.Errorf("after the port has opened: %+v", c)
	}
}

func TestRunThatWaitsIsReportedWithoutAProcess(t *testing.T) {
	run := Run{Path: "shop/web", Started: began, Waiting: "fetching its files", ClosedPort: "http"}
	got := NewMeter(func() []Run { return []Run{run} }).Read().Children
	want := nodereport.ChildUsage{Path: run.Path, Started: began, Waiting: run.Waiting}
	if !slices.Equal(got, []nodereport.ChildUsage{want}) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
