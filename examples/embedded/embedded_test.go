package main

import (
	"context"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestMoves: the function runs, its node is closed, and it runs on another.
func TestMoves(t *testing.T) {
	need.NotShort(t)
	block := loopback.Reserve(t)
	ctx, cancel := context.WithTimeout(t.Context(), poll.Deadline)
	defer cancel()
	var out strings.Builder
	if err := runDemo(ctx, &out, [3]int{block.Port(0), block.Port(4), block.Port(8)}); err != nil {
		t.Fatalf("%v, after:\n%s", err, &out)
	}
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 4 || !strings.HasPrefix(lines[1], "post/mail runs on n") || !strings.HasPrefix(lines[3], "post/mail runs on n") ||
		lines[1][:len("post/mail runs on n1")] == lines[3][:len("post/mail runs on n1")] {
		t.Errorf("it printed\n%s", &out)
	}
}
