package api

import (
	"context"
	"errors"
	"testing"
	"time"
)

type fakeHeartbeatCluster struct {
	version               uint64
	verifyErr, requestErr error
	requests              int
}

func (c *fakeHeartbeatCluster) URLVersion() uint64           { return c.version }
func (c *fakeHeartbeatCluster) Verify(context.Context) error { return c.verifyErr }

func (c *fakeHeartbeatCluster) RequestURL(context.Context) error {
	c.requests++
	return c.requestErr
}

func TestOnlyALeaderWithAQuorumSendsAHeartbeatEveryMinute(t *testing.T) {
	var sender heartbeatSender
	now, down := time.Unix(1e9, 0), errors.New("down")
	for _, step := range []struct {
		name       string
		cluster    fakeHeartbeatCluster
		length     time.Duration
		requests   int
		shownError string
		hasSuccess bool
	}{
		{"leader", fakeHeartbeatCluster{version: 1}, time.Hour, 60, "", true},
		{"no quorum", fakeHeartbeatCluster{version: 1, verifyErr: down}, time.Hour, 0, "", true},
		{"the service fails", fakeHeartbeatCluster{version: 1, requestErr: down}, time.Hour, 60, "down", true},
		{"the service is back", fakeHeartbeatCluster{version: 1}, heartbeatCheckInterval, 1, "", true},
		{"a new URL", fakeHeartbeatCluster{version: 2, requestErr: down}, heartbeatCheckInterval, 1, "down", false},
		{"follower", fakeHeartbeatCluster{}, heartbeatCheckInterval, 0, "", false},
		{"leader again", fakeHeartbeatCluster{version: 2}, heartbeatCheckInterval, 1, "", true},
	} {
		for end := now.Add(step.length); now.Before(end); now = now.Add(heartbeatCheckInterval) {
			sender.sendIfDue(t.Context(), &step.cluster, now)
		}
		status := sender.Status(step.cluster.version)
		if step.cluster.requests != step.requests || status.Error != step.shownError || status.LastSuccess.IsZero() == step.hasSuccess {
			t.Errorf("%s: %d requests, %+v", step.name, step.cluster.requests, status)
		}
	}
}
