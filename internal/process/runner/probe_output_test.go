package runner

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/test/imagetest"
)

func TestOutputOfAFailedCheckIsLoggedOnce(t *testing.T) {
	g := newRig(t, Config{})
	const script = "seq 50000; echo refused $PW >&2; exit 2" // more than a pipe holds
	g.start(Spec{
		Key: "db", Name: "db", Argv: []string{"sleep", "1000"}, Secrets: Secrets{Env: []string{"PW=" + canary}},
		Liveness: &Liveness{Exec: []string{"sh", "-c", script}, Interval: time.Millisecond, Timeout: time.Minute, FailureThreshold: 3},
	})
	if end := g.wait("db", Exited); !strings.Contains(end.Unwell.Reason, "sh exited with 2") || strings.Contains(fmt.Sprintf("%#v", end), "refused") {
		t.Errorf("the event is %#v", end)
	}
	count := 0
	err := g.Logs(t.Context(), "db", logs.Options{All: true, Details: true}, func(l logs.Line) error {
		if l.Source == logs.HealthCheck && l.Text == "refused $(PW)" {
			count++
		}
		return nil
	})
	if err != nil || count != 1 {
		t.Errorf("the output was logged %d times: %v", count, err)
	}
}

func (g *rig) expectHiddenSecret(key string, s Spec) {
	g.Helper()
	s.Key, s.Name, s.Tail, s.Secrets.Env = key, key, true, []string{"PW=" + canary}
	g.start(s)
	if text := fmt.Sprintf("%#v", g.wait(key, Exited, Failed)); strings.Contains(text, canary) || !strings.Contains(text, "$(PW)") {
		g.Errorf("%s: the event is %s", key, text)
	}
}

func TestEventsHideSecretsInOutput(t *testing.T) {
	g := newRig(t, Config{})
	const script = "echo wrong password $PW; exit 1"
	g.expectHiddenSecret("program", Spec{Argv: []string{"sh", "-c", script}})
	g.expectHiddenSecret("hook", Spec{Argv: []string{"true"}, Hooks: &Hooks{BeforeStart: shellHooks(script)}})
}

func TestEventsHideSecretsInCommandsOfContainers(t *testing.T) {
	store := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: store})
	argv := []string{"/\x00PW\x00"}
	for key, change := range map[string]func(*Spec){
		"program": func(s *Spec) { s.Argv, s.Container.SetsEntrypoint = argv, true },
		"before":  func(s *Spec) { s.Hooks = &Hooks{BeforeStart: []Hook{{Argv: argv}}} },
		"after":   func(s *Spec) { s.Hooks = &Hooks{AfterStart: []Hook{{Argv: argv}}} },
		"check": func(s *Spec) {
			s.Liveness = &Liveness{Exec: argv, Interval: time.Millisecond, Timeout: time.Minute, FailureThreshold: 1}
		},
	} {
		s := store.spec("exec sleep 1000")
		s.Grace = time.Millisecond
		change(&s)
		g.expectHiddenSecret(key, s)
	}
}
