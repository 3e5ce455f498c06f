package core

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// parseSpec reads a tree as the scripts write it: the root on the first line,
// children below it by indentation.
//
//	shop rest_for_one max=3 in=10s backoff=fixed:0s retry_after=1m update=1:10s[:revert][:1m] after=base,net/db
//	  store move_after=2 max_restarts=1
//	  web supervisor one_for_one transient
//	    api temporary run=v2 needs=ssd exclusive replicas=3 spread=strict finish_on=0,SIGTERM
//	  job supervisor auto_shutdown=any
//	    once transient significant
//
// A worker is permanent and runs "v1" unless it says otherwise; a supervisor is
// permanent, one_for_one, 5 restarts in 60 s, without back-off.
func parseSpec(text string) (tree.Spec, error) {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	root, err := parseLine("supervisor " + lines[0])
	if err != nil {
		return tree.Spec{}, err
	}
	rest := lines[1:]
	children, err := parseChildren(&rest, 0)
	if err == nil && len(rest) > 0 {
		err = fmt.Errorf("cannot read %q: it belongs to nothing", rest[0])
	}
	return tree.Spec{
		Name: root.child.ID, Strategy: root.child.Supervisor.Strategy, RestartPolicy: root.child.Supervisor.RestartPolicy,
		RetryAfter: root.retryAfter, Exclusive: root.child.Exclusive, Update: root.child.Supervisor.Update,
		AutoShutdown: root.child.Supervisor.AutoShutdown, After: root.after, Edition: root.edition, RetryMax: root.retryMax, Children: children,
		HasLevel9Rules: root.hasLevel9Rules,
	}, err
}

// good is a small tree with one of each sort.
func good() tree.Spec {
	spec, err := parseSpec("shop max=1 in=1s\n  a\n  s supervisor one_for_all max=1 in=1s\n    b temporary")
	if err != nil {
		panic(err)
	}
	return spec
}

// parseChildren takes the lines that are indented deeper than their parent's.
func parseChildren(lines *[]string, parent int) ([]tree.ChildSpec, error) {
	var children []tree.ChildSpec
	for len(*lines) > 0 {
		indent := indentOf((*lines)[0])
		if indent <= parent {
			break
		}
		l, err := parseLine((*lines)[0])
		if err != nil {
			return nil, err
		}
		*lines = (*lines)[1:]
		if l.child.Children, err = parseChildren(lines, indent); err != nil {
			return nil, err
		}
		children = append(children, l.child)
	}
	return children, nil
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }

type parsed struct {
	child      tree.ChildSpec
	retryAfter time.Duration
	retryMax   time.Duration
	after      []string
	edition    int

	hasLevel9Rules bool
}

func parseLine(line string) (parsed, error) {
	p := parsed{child: tree.ChildSpec{RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"v1"}}}}
	for word := range strings.FieldsSeq(line) {
		if err := p.word(word); err != nil {
			return p, fmt.Errorf("cannot read %q: %v", line, err)
		}
	}
	return p, nil
}

func (p *parsed) word(word string) error {
	c := &p.child
	key, value, isSetting := strings.Cut(word, "=")
	switch {
	case isSetting:
		return p.set(key, value)
	case word == "supervisor":
		c.Program = nil
		c.Supervisor = &tree.SupervisorSpec{Strategy: tree.OneForOne, RestartPolicy: tree.RestartPolicy{MaxRestarts: 5, MaxSeconds: time.Minute}}
	case word == "level9":
		p.hasLevel9Rules = true
	case word == "each_node":
		c.EachNode = true
	case word == "exclusive":
		c.Exclusive = true
	case word == "volume":
		c.Program.Volumes = []tree.Volume{{Name: c.ID + "-data"}}
	case word == "each": // of the port before it
		c.Program.Ports[len(c.Program.Ports)-1].Each = true
	case word == "stays":
		c.Stays = true
	case word == "significant":
		c.Significant = true
	case word == string(tree.Permanent) || word == string(tree.Transient) || word == string(tree.Temporary):
		c.RestartType = tree.RestartType(word)
	case word == string(tree.OneForOne) || word == string(tree.OneForAll) || word == string(tree.RestForOne):
		c.Supervisor.Strategy = tree.Strategy(word)
	case c.ID == "":
		c.ID = word
	default:
		return fmt.Errorf("unknown word %q", word)
	}
	return nil
}

func (p *parsed) set(key, value string) (err error) {
	c := &p.child
	switch key {
	case "max":
		c.Supervisor.RestartPolicy.MaxRestarts, err = strconv.Atoi(value)
	case "in":
		c.Supervisor.RestartPolicy.MaxSeconds, err = time.ParseDuration(value)
	case "backoff":
		c.Supervisor.RestartPolicy.Backoff, err = parseBackoff(value)
	case "scope":
		c.Supervisor.RestartPolicy.Scope = tree.Scope(value)
	case "update":
		if c.Supervisor == nil {
			c.Update, err = parseUpdate(value)
		} else {
			c.Supervisor.Update, err = parseUpdate(value)
		}
	case "auto_shutdown":
		c.Supervisor.AutoShutdown = tree.AutoShutdown(value)
	case "retry_after":
		p.retryAfter, err = time.ParseDuration(value)
	case "retry_max":
		p.retryMax, err = time.ParseDuration(value)
		if c.OnExhausted != nil {
			c.OnExhausted.RetryMax = p.retryMax
		}
	case "edition":
		p.edition, err = strconv.Atoi(value)
	case "uses":
		c.Program.Uses = map[string]string{"OTHER": value}
	case "shared":
		c.Program.Volumes = []tree.Volume{{Name: value, Shared: true}}
	case "reads":
		c.Program.Container = &tree.Container{Image: "reader:1"}
		c.Program.Volumes = []tree.Volume{{Name: value, Path: "/src", Shared: true, ReadOnly: true}}
	case "starts_after":
		id, until, _ := strings.Cut(value, ":")
		c.StartsAfter = append(c.StartsAfter, tree.StartCondition{ID: id, Until: tree.Until(until)})
	case "after":
		p.after = strings.Split(value, ",")
	case "max_restarts":
		var n int
		n, err = strconv.Atoi(value)
		c.MaxRestarts = &n
	case "on_exhausted":
		c.OnExhausted = &tree.Exhausted{}
		if value != "give_up" {
			c.OnExhausted.RetryAfter, err = time.ParseDuration(value)
		}
	case "finish_on", "never_restart_on", "move_on", "escalate_on":
		err = rule(c, key, value)
	case "move_after":
		c.MoveAfter, err = strconv.Atoi(value)
	case "replicas":
		c.Replicas, err = strconv.Atoi(value)
	case "pool":
		c.Pool, err = parsePool(value)
	case "named": // MAX, and then as in parsePool
		c.Pool, err = parsePool("0:" + value)
		c.Pool.Named = true
	case "spread":
		c.Placement.Instances = tree.Apartness(value)
	case "run":
		c.Program.Argv = []string{value}
	case "schedule", "overlap", "missed", "timeout", "keep":
		err = setJob(c, key, value)
	case "secret":
		c.Program.Secrets = map[string]string{"file": value}
	case "secret_env":
		c.Program.SecretEnv = map[string]string{"KEY": value}
	case "port":
		port := tree.Port{Name: "p" + value}
		port.At, err = strconv.Atoi(value)
		c.Program.Ports = append(c.Program.Ports, port)
	case "url": // of the first port
		c.Sites = []tree.Site{{Port: c.Program.Ports[0].Name, URLs: []string{value}}}
	case "memory":
		c.Program.Resources = &tree.Resources{}
		c.Program.Resources.Memory, err = strconv.ParseInt(value, 10, 64)
	case "func":
		c.Program.Argv, c.Program.Func = nil, value
	case "grace":
		c.Program.Grace, err = time.ParseDuration(value)
	case "idle":
		c.Program.Idle, err = time.ParseDuration(value)
	case "log_age":
		c.Program.Log = &tree.Log{}
		c.Program.Log.MaxAge, err = time.ParseDuration(value)
	case "stop_signal":
		c.Program.StopSignal = value
	case "watch":
		c.Program.WatchFiles = []string{value}
	case "on_secret":
		c.Program.OnSecret = value
	case "needs":
		c.Placement.Needs = map[string]string{"label": value}
	default:
		err = fmt.Errorf("unknown setting %q", key)
	}
	return err
}

// parseUpdate reads PARALLEL:MIN_READY, and after it any of written, revert, per_child, start_first, stop_first, canaryN and a deadline.
func parseUpdate(text string) (*tree.UpdatePolicy, error) {
	parts := strings.Split(text, ":")
	p := &tree.UpdatePolicy{Deadline: tree.DefaultUpdateTime}
	var err error
	if p.Parallel, err = strconv.Atoi(parts[0]); err == nil {
		p.MinReady, err = time.ParseDuration(parts[1])
	}
	for _, part := range parts[2:] {
		switch canaries, isCanary := strings.CutPrefix(part, "canary"); {
		case err != nil:
		case part == "per_child":
			p.PerChild = true
		case part == "written":
			p.IsParallelWritten = true
		case part == "revert":
			p.AutoRevert = true
		case part == string(tree.StartFirst), part == string(tree.StopFirst):
			p.Order = tree.UpdateOrder(part)
		case isCanary:
			p.Canary, err = strconv.Atoi(canaries)
		default:
			p.Deadline, err = time.ParseDuration(part)
		}
	}
	return p, err
}

// rule reads the exits of one list: 0,3,SIGTERM.
func rule(c *tree.ChildSpec, list, value string) error {
	if c.Exits == nil {
		c.Exits = &tree.ExitRules{}
	}
	for text := range strings.SplitSeq(value, ",") {
		x, err := tree.ParseExit(text)
		if err != nil {
			return err
		}
		into := map[string]*[]tree.Exit{
			"finish_on": &c.Exits.FinishOn, "never_restart_on": &c.Exits.NeverRestartOn, "move_on": &c.Exits.MoveOn, "escalate_on": &c.Exits.EscalateOn,
		}[list]
		*into = append(*into, x)
	}
	return nil
}

// parsePool reads SIZE:MAX, and :N for N restarts in 60 s instead of 5, and then :PERIOD.
func parsePool(text string) (*tree.Pool, error) {
	p := &tree.Pool{RestartPolicy: tree.RestartPolicy{MaxRestarts: 5, MaxSeconds: time.Minute}}
	parts := strings.SplitN(text, ":", 4)
	if len(parts) == 4 {
		var err error
		if p.RestartPolicy.MaxSeconds, err = time.ParseDuration(parts[3]); err != nil {
			return nil, err
		}
		text = strings.Join(parts[:3], ":")
	}
	_, err := fmt.Sscanf(text+":5", "%d:%d:%d", &p.Size, &p.Max, &p.RestartPolicy.MaxRestarts)
	return p, err
}

// parseBackoff reads fixed:BASE and exponential:BASE:MAX.
func parseBackoff(text string) (b tree.Backoff, err error) {
	parts := strings.Split(text, ":")
	b.Kind = tree.BackoffKind(parts[0])
	if b.Base, err = time.ParseDuration(parts[1]); err == nil && b.Kind == tree.Exponential {
		b.Max, err = time.ParseDuration(parts[2])
	}
	return b, err
}
