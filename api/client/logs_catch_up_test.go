package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// movingChild is the API of a cluster with one child. Each run writes one line, such as "2@n3" for the second run.
type movingChild struct {
	mu        sync.Mutex
	node      string
	runs      int
	isRemoved bool
	history   []tree.Decision
	logs      map[string][]apitype.LogLine
	lost      string        // a node that does not answer
	lag       time.Duration // of the clocks of later runs
}

func (m *movingChild) place(node string) {
	m.runs++
	m.node, m.isRemoved = node, false
	m.history = append(m.history, tree.Decision{Index: uint64(m.runs), Epoch: tree.Epoch(m.runs), Node: node})
}

func (m *movingChild) write(text string) {
	line := lineAt(2000*m.runs+len(m.logs[m.node]), "stdout", text)
	line.Epoch, line.Time = uint64(m.runs), line.Time.Add(-m.lag)
	m.logs[m.node] = append(m.logs[m.node], line)
}

func (m *movingChild) runOn(nodes ...string) {
	for _, node := range nodes {
		m.place(node)
		m.write(fmt.Sprint(m.runs, "@", node))
	}
}

func (m *movingChild) remove() { m.isRemoved, m.history = true, nil }

func (m *movingChild) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	defer m.mu.Unlock()
	node, out := cmp.Or(r.FormValue("node"), m.node), json.NewEncoder(w)
	refuse := func(status int, code, detail string) {
		w.WriteHeader(status)
		_ = out.Encode(apitype.Problem{Status: status, Code: code, Detail: detail})
	}
	switch {
	case r.URL.Path == "/v1/nodes":
		_ = out.Encode([]apitype.NodeStatus{{Name: "n1"}, {Name: "n2"}, {Name: "n3"}, {Name: "n4"}})
	case m.isRemoved && r.FormValue("node") == "":
		refuse(http.StatusNotFound, apitype.CodeNotFound, "no such child")
	case r.URL.Path == "/v1/why":
		_ = out.Encode(apitype.Why{Child: apitype.ChildStatus{Node: m.node, Epoch: uint64(m.runs)}, Decisions: m.history})
	case node == m.lost:
		refuse(http.StatusBadGateway, apitype.CodeUnreachable, "it is lost")
	case node == "gone":
		refuse(http.StatusNotFound, apitype.CodeNotFound, "no such node")
	case r.URL.Path == "/v1/logs/names":
		_ = out.Encode([]string{})
	case m.logs[node] == nil:
		refuse(http.StatusNotFound, apitype.CodeNotFound, "no logs")
	default:
		w.Header().Set(apitype.HeaderNode, node)
		w.Header().Set("Date", logBegan.Add(2*time.Second).Format(http.TimeFormat))
		since, _ := time.Parse(time.RFC3339Nano, r.FormValue("since"))
		for _, line := range m.logs[node] {
			if !line.Time.Before(since) {
				_ = out.Encode(line)
			}
		}
	}
}

// followUntil returns the lines up to the text last. It calls meanwhile when the first line has arrived.
func (m *movingChild) followUntil(t *testing.T, opt LogOptions, last string, meanwhile func()) string {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	var got []string
	enough := errors.New("enough")
	opt.Follow, opt.Details = true, true
	err := serve(t, m.ServeHTTP).Logs(ctx, "a/b", opt, func(l apitype.LogLine) error {
		m.mu.Lock()
		defer m.mu.Unlock()
		got = append(got, l.Text)
		if len(got) == 1 {
			meanwhile()
		}
		if l.Text == last {
			return enough
		}
		return nil
	})
	if !errors.Is(err, enough) {
		t.Errorf("following has ended with %v", err)
	}
	return strings.Join(got, ", ")
}

func TestFollowerSkipsNoRun(t *testing.T) {
	for want, meanwhile := range map[string]func(*movingChild){
		"1@n1, bye, 2@n2, 3@n3":        func(m *movingChild) { m.write("bye"); m.runOn("n2", "n3") },
		"1@n1, 2@n2, 3@n1":             func(m *movingChild) { m.runOn("n2", "n1") },
		"1@n1, 2@n2, 3@n3, 4@n2, 5@n4": func(m *movingChild) { m.runOn("n2", "n3", "n2", "n4") },
		"1@n1, 2@n2, 3@n4":             func(m *movingChild) { m.lag = 30 * time.Second; m.runOn("n2", "n4") },
		"1@n1, 3@n3":                   func(m *movingChild) { m.place("n2"); m.runOn("n3") },
		"1@n1, 2@n4":                   func(m *movingChild) { m.runOn("n4"); m.remove() },
		"1@n1, 2@n3, 3@n2":             func(m *movingChild) { m.runOn("n3"); m.remove(); m.runOn("n2") },
		"1@n1, 2@n3":                   func(m *movingChild) { m.runOn("n3"); m.place("n2") },

		"1@n1, could not ask node n2: it is lost, 3@n3":     func(m *movingChild) { m.runOn("n2", "n3"); m.lost = "n2" },
		"1@n1, could not ask node n1: it is lost, 2@n2":     func(m *movingChild) { m.runOn("n2"); m.lost = "n1" },
		"1@n1, could not ask node gone: no such node, 3@n3": func(m *movingChild) { m.runOn("gone", "n3") },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			m := &movingChild{logs: make(map[string][]apitype.LogLine)}
			m.runOn("n1")
			if got := m.followUntil(t, LogOptions{}, want[len(want)-4:], func() { meanwhile(m) }); got != want {
				t.Errorf("got %s", got)
			}
		})
	}
}

// TestFollowerLeavesOutRunsBeforeItsStart also checks that their nodes cause no warning.
func TestFollowerLeavesOutRunsBeforeItsStart(t *testing.T) {
	for want, opt := range map[string]LogOptions{
		"4@n1, 5@n2":       {},
		"3@n3, 4@n1, 5@n2": {From: &apitype.Event{Index: 3, At: logBegan.Add(6 * time.Second), Decision: &tree.Decision{Epoch: 3}}},
	} {
		m := &movingChild{logs: make(map[string][]apitype.LogLine), lost: "n4"}
		m.runOn("n4", "n2", "n3", "n1")
		if got := m.followUntil(t, opt, "5@n2", func() { m.runOn("n2") }); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
