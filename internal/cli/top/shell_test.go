package top

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/wire/execstream"
)

func TestInputForARefusedShellIsNotTakenForKeys(t *testing.T) {
	n := newMockNode(t)
	n.exec = func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusForbidden)
		_ = json.NewEncoder(w).Encode(apitype.Problem{Status: http.StatusForbidden, Code: apitype.CodeForbidden, Detail: "this needs the role admin"})
	}
	err := n.atTerminal(t.Context(), t, func(step func(keys, want string)) {
		step("xq\r", "this needs the role admin")
		step("\rq.\r\x1b", "pay has stopped")
		step("q", "")
	})
	if err != nil {
		t.Error(err)
	}
}

func TestStartOfAShellCanBeCanceled(t *testing.T) {
	n := newMockNode(t)
	requests := make(chan context.Context, 1)
	n.exec = func(_ http.ResponseWriter, r *http.Request) {
		requests <- r.Context()
		<-r.Context().Done()
	}
	err := n.atTerminal(t.Context(), t, func(step func(keys, want string)) {
		step("x", "Opening a shell in pay/worker")
		request := <-requests
		step("q"+ctrlC, "The shell was canceled.")
		<-request.Done()
		step("x"+ctrlC+"q", "")
	})
	if err != nil {
		t.Error(err)
	}
}

func TestImageWithoutAShellIsExplained(t *testing.T) {
	s := newScene("")
	s.keys("x")
	fmt.Fprintln(&s.shell.firstOutput, `exec failed: unable to start container process: exec: "/bin/sh": stat /bin/sh: no such file or directory`)
	s.applyShellResult(apitype.ExecTarget{Path: "pay/worker"}, execstream.Exit{Code: 255}, nil)
	if frame := strings.Join(s.renderFrame(false), "\n"); !strings.Contains(frame, "pay/worker has no /bin/sh") {
		t.Error(frame)
	}
}

func TestKeysThatOpenNoShell(t *testing.T) {
	for name, input := range map[string]string{"pasted": "\x1b[200~x\x1b[201~", "in a filter": "/x", "in a menu": ".x", "on a node": "jx", "readonly": "x"} {
		s := session{m: newScene("").model}
		s.m.readOnly = name == "readonly"
		s.handleInput(input)
		if s.m.shell != nil {
			t.Errorf("%s: x has opened a shell", name)
		}
	}
}
