package store

import (
	"bytes"
	"context"
	"errors"
	"net/http"

	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file has the requests with which the leader erases data on a node.

// LogEraser deletes the output and the logged requests of the instances that some erasures name.
type LogEraser func(context.Context, []plan.Erasure) plan.ErasureReport

// AnswerLogErasure answers the request of Client.EraseLogs, and returns false for any other request. Logs are not in the store,
// so this works on a node whose store is missing. SetCaller must have been called.
func AnswerLogErasure(w http.ResponseWriter, r *http.Request, eraseLog LogEraser) (answered bool) {
	if r.URL.Path != pathEraseLogs {
		return false
	}
	_, err := authorizeRoute(r)
	if err == nil {
		err = serveErasures(w, r, eraseLog)
	}
	if err != nil {
		WriteError(w, err)
	}
	return true
}

func serveErasures(w http.ResponseWriter, r *http.Request, erase func(context.Context, []plan.Erasure) plan.ErasureReport) error {
	erasures, err := readMessage[[]plan.Erasure](r.Body)
	if err != nil {
		return err
	}
	return writeMessage(w, erase(r.Context(), erasures))
}

// EraseLogs deletes the logs that some erasures name on the store's node.
func (c *Client) EraseLogs(ctx context.Context, erasures []plan.Erasure) (plan.ErasureReport, error) {
	return c.postErasures(ctx, pathEraseLogs, erasures)
}

// EraseCopies is volume.Manager.Erase for this store. A node that has never had a store has nothing to erase.
func (c *Client) EraseCopies(ctx context.Context, erasures []plan.Erasure) (plan.ErasureReport, error) {
	report, err := c.postErasures(ctx, pathEraseCopies, erasures)
	if errors.Is(err, ErrNotFound) {
		return plan.ReportErasures(erasures, func(plan.Erasure) error { return nil }), nil
	}
	return report, err
}

func (c *Client) postErasures(ctx context.Context, path string, erasures []plan.Erasure) (plan.ErasureReport, error) {
	data, err := encodeMessage(erasures)
	if err != nil {
		return plan.ErasureReport{}, err
	}
	return postForAnswer[plan.ErasureReport](ctx, c, path, bytes.NewReader(data))
}

// EraseSnapshots is volume.EraseSnapshots for this store.
func (c *Client) EraseSnapshots(ctx context.Context, in volume.SnapshotErasure) (exists, refused bool, err error) {
	return volume.EraseSnapshots(ctx, &http.Client{Transport: c.transport}, baseURL, in)
}
