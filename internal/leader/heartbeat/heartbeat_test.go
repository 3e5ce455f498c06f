package heartbeat

import (
	"context"
	"errors"
	"testing"
	"time"
)

type fakeCluster struct {
	version               uint64
	verifyErr, requestErr error
	requests              int
}

func (c *fakeCluster) URLVersion() uint64           { return c.version }
func (c *fakeCluster) Verify(context.Context) error { return c.verifyErr }

func (c *fakeCluster) RequestURL(context.Context) error {
	c.requests++
	return c.requestErr
}

func TestOnlyALeaderWithAQuorumSendsEveryMinute(t *testing.T) {
	var sender Sender
	now, down := time.Unix(1e9, 0), errors.New("down")
	for _, step := range []struct {
		name       string
		cluster    fakeCluster
		length     time.Duration
		requests   int
		shownError string
		hasSuccess bool
	}{
		{"leader", fakeCluster{version: 1}, time.Hour, 60, "", true},
		{"no quorum", fakeCluster{version: 1, verifyErr: down}, time.Hour, 0, "", true},
		{"the service fails", fakeCluster{version: 1, requestErr: down}, time.Hour, 60, "down", true},
		{"the service is back", fakeCluster{version: 1}, checkInterval, 1, "", true},
		{"a new URL", fakeCluster{version: 2, requestErr: down}, checkInterval, 1, "down", false},
		{"follower", fakeCluster{}, checkInterval, 0, "", false},
		{"leader again", fakeCluster{version: 2}, checkInterval, 1, "", true},
	} {
		for end := now.Add(step.length); now.Before(end); now = now.Add(checkInterval) {
			sender.sendIfDue(t.Context(), &step.cluster, now)
		}
		status := sender.Status(step.cluster.version)
		if step.cluster.requests != step.requests || status.Error != step.shownError || status.LastSuccess.IsZero() == step.hasSuccess {
			t.Errorf("%s: %d requests, %+v", step.name, step.cluster.requests, status)
		}
	}
}
