package e2e

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestCommandsBeforeTheFirstElection: a script that sets up a cluster does not wait after it has started the
// first node. Its commands wait for the leader, the level and the keys, and strangers stay out meanwhile.
func TestCommandsBeforeTheFirstElection(t *testing.T) {
	t.Parallel()
	c := &cluster{lab.NewCluster(t, lab.Config{Nodes: 1})}
	first := c.Nodes[0]
	c.Init()
	c.Start(first)
	poll.NoError(t, "the API", func() error { return lab.Get(first.API()+"/v1/version", new(apitype.Version)) })

	commands := []struct{ line, stdin string }{
		{line: "access ca"},
		{line: "access add ann --role view"},
		{line: "access add ci --role admin --print"},
		{line: "token --worker"},
		{line: "recovery-code"},
		{line: "secret set shop/db", stdin: "password"},
		{line: "notify set --format json", stdin: first.API() + "/hook"},
		{line: "apply -", stdin: "name: shop\nchildren:\n  - {id: web, run: [sleep, '100000'], replicas: 1}\n"},
	}
	var all sync.WaitGroup
	failures := make(chan string, len(commands)+1)
	for _, command := range commands {
		all.Go(func() {
			args := append(strings.Fields(command.line), "--data", first.Dir)
			if _, stderr, code := lab.RunWithInput(t, command.stdin, nil, c.Bin, args...); code != 0 {
				failures <- fmt.Sprintf("%s: exit code %d: %s", command.line, code, stderr)
			}
		})
	}
	if got := statusForStranger(first); got != "401 Unauthorized" {
		failures <- "a request without a credential: " + got
	}
	all.Wait()
	close(failures)
	for failure := range failures {
		if strings.Contains(failure, "no leader") {
			c.SkipIfStarved(failure)
		}
		t.Error(failure)
	}
}

// statusForStranger asks a node for the status without a credential, and returns the HTTP status or the error.
func statusForStranger(n *lab.Node) string {
	request, err := http.NewRequest(http.MethodGet, n.API()+"/v1/status", nil)
	if err != nil {
		return err.Error()
	}
	request.Header.Set("Via", "1.1 proxy") // so the caller does not count as an account of this machine
	answer, err := (&http.Client{Timeout: poll.Deadline}).Do(request)
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	return answer.Status
}
