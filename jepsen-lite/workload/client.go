package workload

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/spec"
)

// requestTimeout is how long a client waits for a response. It is shorter than the time for which a node
// holds a request, so that clients continue while there is no leader.
const requestTimeout = 4 * time.Second

// elementPrefix begins the name of each tree that is an element of the set. The element's value follows.
const elementPrefix = "set-"

// recordingClient sends operations to nodes and records them with their outcomes.
type recordingClient struct {
	lab          lab.Lab
	ops          *history.Stream[history.Op]
	lastOpNumber atomic.Int64 // number of the last operation
	lastProcess  atomic.Int64
}

// runOperation records the invocation of op, sends it to n, and records and returns its outcome.
func (a *recordingClient) runOperation(ctx context.Context, n lab.Node, process int, op history.Op) history.Op {
	op.Process, op.Node, op.Type = process, n.Name(), history.Invoke
	op.ID = fmt.Sprintf("jl-%d", a.lastOpNumber.Add(1))
	if op.Kind == history.Write || op.Kind == history.Swap || op.Kind == history.Add {
		op.Value = strings.TrimPrefix(op.ID, "jl-")
	}
	op.Time = history.Now()
	a.ops.Put(op)
	answer, err := a.sendRequest(ctx, n, op)
	answer.Time = history.Now()
	answer.Type, answer.Error = classifyOutcome(op.Kind, err)
	a.ops.Put(answer)
	return answer
}

func (a *recordingClient) sendRequest(ctx context.Context, n lab.Node, op history.Op) (history.Op, error) {
	c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP(), Timeout: requestTimeout, By: op.ID})
	if err != nil {
		return op, err
	}
	var done apitype.Done
	switch op.Kind {
	case history.Write:
		done, err = c.Apply(ctx, op.Key, registerTreeFile(op.Key, op.Value), op.ID)
	case history.Swap:
		var tag string
		if tag, err = registerTag(op.Key, op.Expect); err == nil {
			done, err = c.If(tag).Apply(ctx, op.Key, registerTreeFile(op.Key, op.Value), op.ID)
		}
	case history.Add:
		done, err = c.Apply(ctx, elementPrefix+op.Value, registerTreeFile(elementPrefix+op.Value, "1"), op.ID)
	case history.Delete:
		done, err = c.Delete(ctx, op.Key)
	case history.Start, history.Stop:
		done, err = c.Verb(ctx, string(op.Kind), op.Key, "")
	case history.Pause:
		done, err = c.Pause(ctx, op.Key, "a try")
	case history.Resume:
		done, err = c.Resume(ctx, op.Key, "a try")
	case history.Reset:
		done, err = c.Reset(ctx, op.Key, "a try")
	case history.Read:
		var text string
		text, err = c.Spec(ctx, op.Key)
		if op.Value, err = parseRegisterValue(text, err); err != nil {
			return op, err
		}
	case history.List:
		op.Values, err = listSetElements(ctx, c)
	case history.AddNames:
		done, err = c.AddInstances(ctx, op.Key, op.Values...)
	case history.RemoveNames:
		done, err = c.RemoveInstances(ctx, op.Key, op.Values...)
	case history.ListNames:
		op.Values, err = c.Instances(ctx, op.Key)
	case history.Look:
		var s apitype.Status
		s, err = c.Status(ctx)
		done.Index = s.Cluster.Index
	}
	op.Index = done.Index
	return op, err
}

// registerTreeFile returns the file of a tree that stores a value. The tree starts no process, because
// its child fits on no node. The value is stored as a retry_after that never applies.
func registerTreeFile(name, value string) string {
	return fmt.Sprintf("name: %s\non_exhausted: {retry_after: %ss}\nchildren: [{id: x, run: [\"true\"], needs: {never: \"yes\"}}]\n", name, value)
}

// registerTag returns the tag that a register's tree has when it holds value.
func registerTag(key, value string) (string, error) {
	if value == "" {
		return apitype.TagNone, nil
	}
	tree, err := spec.Parse(key, []byte(registerTreeFile(key, value)))
	return fsm.Tag(tree), err
}

var retryAfter = regexp.MustCompile(`retry_after:\s*"?([0-9a-zµ.]+)`)

// parseRegisterValue extracts the value from a tree file. It returns "" if err says that the tree does
// not exist.
func parseRegisterValue(text string, err error) (string, error) {
	var p *apitype.Problem
	if errors.As(err, &p) && p.Code == apitype.CodeNotFound {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	m := retryAfter.FindStringSubmatch(text)
	if m == nil {
		return "", fmt.Errorf("cannot find the value in %q", text)
	}
	d, err := time.ParseDuration(m[1])
	return fmt.Sprintf("%d", int(d.Seconds())), err
}

func listSetElements(ctx context.Context, c *client.Client) ([]string, error) {
	trees, err := c.Trees(ctx)
	values := []string{}
	for _, t := range trees {
		if value, ok := strings.CutPrefix(t.Name, elementPrefix); ok {
			values = append(values, value)
		}
	}
	slices.Sort(values)
	return values, err
}

// classifyOutcome returns the outcome of an operation that returned err, and the error text to record.
func classifyOutcome(kind history.Kind, err error) (history.OpType, string) {
	if err == nil {
		return history.OK, ""
	}
	if p, ok := errors.AsType[*apitype.Problem](err); ok {
		switch p.Code {
		case apitype.CodeUncertain, apitype.CodeUnreachable, apitype.CodeInternal:
			return history.Info, p.Code
		}
		if p.Status == http.StatusPreconditionFailed {
			return history.Fail, history.Conflict
		}
		return history.Fail, p.Code
	}
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" {
		return history.Fail, "no connection"
	}
	if kind == history.Read || kind == history.List || kind == history.ListNames || kind == history.Look {
		return history.Fail, err.Error()
	}
	return history.Info, err.Error()
}
