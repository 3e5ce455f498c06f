package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/node"
)

// patience limits each wait for a large cluster.
const patience = 5 * time.Minute

// fleet is a cluster of hosts, with the profile lan.
type fleet struct {
	*lab
	data, logs string
	block      int
	hosts      []*host
	nodes      int
	fail       context.CancelCauseFunc // ends the row
}

// host is the benchmark's end of such a process.
type host struct {
	hostConfig
	*proc
	client   *client.Client // of its first node
	answers  *json.Decoder
	expected atomic.Bool    // the benchmark ends it
	logged   sync.WaitGroup // until its log says how it has ended
}

func (h *host) name() string { return h.Nodes[0].Name }

// withFleet has a cluster of this many nodes measured, each in a process of its own. It is an error if a
// process ends by itself. After an error the logs stay.
func (l *lab) withFleet(ctx context.Context, nodes int, measure func(context.Context, *fleet) error) (err error) {
	l.stopClusters()
	l.count++
	f := &fleet{lab: l, data: filepath.Join(l.dir, fmt.Sprint(l.count))}
	if f.block, err = freeBlock(); err != nil {
		return err
	}
	if f.logs, err = os.MkdirTemp(l.keepLogs, "selfware-bench-logs-"); err != nil {
		return fmt.Errorf("cannot make a folder for logs: %w", err)
	}
	row, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	f.fail = fail
	if err = f.found(row, nodes); err == nil {
		err = measure(row, f)
	}
	if row.Err() != nil {
		err = context.Cause(row)
	}
	f.stop()
	if err != nil && ctx.Err() == nil || l.keepLogs != "" {
		l.say("logs and exit codes of the nodes are in %s", f.logs)
	} else {
		err = errors.Join(err, os.RemoveAll(f.logs))
	}
	return errors.Join(err, os.RemoveAll(f.data))
}

// found starts the first nodes.
func (f *fleet) found(ctx context.Context, nodes int) error {
	first, err := f.add(hostConfig{}, 1)
	if err != nil {
		return err
	}
	if _, err := first.ask(askTerm); err != nil { // so it has made its data dir
		return err
	}
	token, err := node.Token(filepath.Join(f.data, first.name()))
	for err == nil && f.nodes < nodes {
		_, err = f.add(hostConfig{Token: token}, 1)
	}
	return err
}

// add starts a host with new nodes.
func (f *fleet) add(cfg hostConfig, nodes int) (h *host, err error) {
	cfg.Dir, cfg.Socket = f.data, f.childStarts.conn.LocalAddr().String()
	if cfg.Token != "" {
		cfg.Join = addrOf(f.block, 0)
	}
	for range nodes {
		ip := addrOf(f.block, f.nodes)
		if cfg.Workers {
			ip = fmt.Sprintf("127.%d.%d.%d", f.block, f.nodes/250, f.nodes%250+1)
		}
		f.nodes++
		cfg.Nodes = append(cfg.Nodes, node.Options{Name: fmt.Sprint("n", f.nodes), Bind: ip})
	}
	h = &host{hostConfig: cfg}
	if h.client, err = client.New(client.Config{API: fmt.Sprintf("%s:%d", cfg.Nodes[0].Bind, node.APIPort), By: "bench"}); err != nil {
		return nil, err
	}
	if err = f.start(h); err == nil {
		f.hosts = append(f.hosts, h)
	}
	return h, err
}

// start starts the process of a host, for the first time or after its end.
func (f *fleet) start(h *host) error {
	log, err := os.OpenFile(filepath.Join(f.logs, h.name()+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("cannot open a log: %w", err)
	}
	p, err := startLoggedPart(log, f.self, roleHost, h.hostConfig)
	if err != nil {
		return errors.Join(err, log.Close())
	}
	h.proc, h.answers = p, json.NewDecoder(p.out)
	h.expected.Store(false)
	h.logged.Go(func() {
		defer log.Close()
		<-p.done
		fmt.Fprintln(log, "the process has ended:", p.cmd.ProcessState)
		if !h.expected.Load() {
			f.fail(fmt.Errorf("the process of node %s has ended by itself: %s", h.name(), tail(log.Name())))
		}
	})
	return nil
}

// stop kills all hosts at once, so that none answers the end of another.
func (f *fleet) stop() {
	for _, h := range f.hosts {
		h.expected.Store(true)
		_ = h.cmd.Process.Kill() // it may have ended
	}
	for _, h := range f.hosts {
		h.logged.Wait()
		h.client.Close()
	}
}

// ask has a host do something.
func (h *host) ask(what string) (a hostAnswer, err error) {
	if _, err := fmt.Fprintln(h.in, what); err != nil || h.answers.Decode(&a) != nil {
		h.logged.Wait()
		a.Err = "it has ended"
	}
	if a.Err != "" {
		return a, fmt.Errorf("cannot get a %s of node %s: %s", what, h.name(), a.Err)
	}
	return a, nil
}

// whole waits until the nodes of all hosts that run are alive, and enough of them vote. It returns the hosts
// of the voters, the leader first.
func (f *fleet) whole(ctx context.Context) ([]*host, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	running := slices.DeleteFunc(slices.Clone(f.hosts), (*host).ended)
	for {
		nodes, err := running[0].client.Nodes(ctx)
		var voters []*host
		if err == nil {
			if voters, err = votersAmong(running, nodes); err == nil {
				return voters, nil
			}
		}
		if pause(ctx, 200*time.Millisecond) != nil {
			return nil, fmt.Errorf("cannot go on: the cluster is not complete: %w", err)
		}
	}
}

func votersAmong(hosts []*host, nodes []api.NodeStatus) (voters []*host, err error) {
	byName := make(map[string]api.NodeStatus)
	for _, n := range nodes {
		byName[n.Name] = n
	}
	servers := 0
	for _, h := range hosts {
		for _, n := range h.Nodes {
			if byName[n.Name].Status != "alive" {
				return nil, fmt.Errorf("node %s is not alive", n.Name)
			}
		}
		if !h.Workers {
			servers++
		}
		if n := byName[h.name()]; n.Leader {
			voters = slices.Insert(voters, 0, h)
		} else if n.Voter {
			voters = append(voters, h)
		}
	}
	if len(voters) < decide.VotersOf(servers) || !byName[voters[0].name()].Leader {
		return nil, fmt.Errorf("%d nodes vote, or none leads", len(voters))
	}
	return voters, nil
}

// run applies trees with this many functions each, and waits until all run. on is their preferred node; it
// may be empty.
func (f *fleet) run(ctx context.Context, through *host, prefix string, trees, each int, on string) (paths []string, err error) {
	var children strings.Builder
	if on != "" {
		on = ", nodes: [" + on + "]"
	}
	for c := range each {
		fmt.Fprintf(&children, "  - {id: c%d, func: %s, min_uptime: 0s%s}\n", c, idleFunc, on)
		for t := range trees {
			paths = append(paths, fmt.Sprintf("%s%d/c%d", prefix, t, c))
		}
	}
	w := f.childStarts.expect(paths...)
	for t := range trees {
		name := fmt.Sprint(prefix, t)
		if _, err := through.client.Apply(ctx, name, "name: "+name+"\nchildren:\n"+children.String(), "bench"); err != nil {
			return nil, err
		}
	}
	_, err = w.wait(ctx, patience)
	return paths, err
}

// lose causes a fault of a host, and returns the time until those of the children that it has run elsewhere.
func (f *fleet) lose(ctx context.Context, h *host, how fault, children []string) (time.Duration, error) {
	children = slices.DeleteFunc(slices.Clone(children), func(path string) bool { return f.childStarts.pid(path) != h.pid() })
	if len(children) == 0 {
		return 0, fmt.Errorf("cannot lose node %s: no child runs there", h.name())
	}
	h.expected.Store(how == killed)
	w, began := f.childStarts.expect(children...), now()
	if err := (victim{proc: h.proc}).hit(how); err != nil {
		return 0, err
	}
	got, err := w.wait(ctx, patience)
	if how == killed {
		h.logged.Wait()
	}
	return lastOf(got) - began, err
}

// scaled returns a size of the large rows, as Config.Percent has it.
func (l *lab) scaled(size, least int) int { return max(least, size*l.percent/100) }

// reportOne reports a figure that was taken once.
func (l *lab) reportOne(row, what, unit string, value float64, g goal) {
	l.report(Result{Row: row, What: what, Unit: unit, Ours: summarize([]float64{value}), goal: g})
}
