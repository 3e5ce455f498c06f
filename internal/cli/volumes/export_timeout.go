package volumes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/wait"
)

// A healthy export may take any time, and sends nothing while its snapshot is made. So it times out only if no data
// arrives and the cluster also fails a check, both for exportTimeout.
const (
	exportTimeout       = 30 * time.Second
	exportCheckInterval = 5 * time.Second
)

// exportWriter is the destination of an export. It records whether data arrives.
type exportWriter struct {
	w                     io.Writer
	isWriting, hasWritten atomic.Bool
}

// Write implements io.Writer.
func (e *exportWriter) Write(p []byte) (int, error) {
	e.isWriting.Store(true)
	defer e.isWriting.Store(false)
	e.hasWritten.Store(true)
	return e.w.Write(p)
}

// downloadWithTimeout calls download, and cancels it if it times out.
func (e *exportWriter) downloadWithTimeout(ctx context.Context, download, check func(context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	var timeout error
	var watcher sync.WaitGroup
	watcher.Go(func() {
		timeout = e.waitForTimeout(ctx, check)
		cancel()
	})
	err := download(ctx)
	cancel()
	watcher.Wait()
	if err != nil && timeout != nil {
		return timeout
	}
	return err
}

// waitForTimeout returns why the export has timed out, or nil when ctx ends.
func (e *exportWriter) waitForTimeout(ctx context.Context, check func(context.Context) error) error {
	for healthyAt := time.Now(); wait.Sleep(ctx, exportCheckInterval); {
		var err error
		if !e.hasWritten.Swap(false) && !e.isWriting.Load() {
			err = check(ctx)
		}
		switch {
		case err == nil || e.hasWritten.Load():
			healthyAt = time.Now()
		case ctx.Err() == nil && time.Since(healthyAt) >= exportTimeout:
			return fmt.Errorf("no data has arrived for %v: %v", time.Since(healthyAt).Round(time.Second), err)
		}
	}
	return nil
}

// checkExportSource returns an error if the cluster has no leader, does not answer, or has lost the node of a volume.
func checkExportSource(ctx context.Context, cl *client.Client, name string) error {
	volumes, err := cl.Volumes(ctx)
	if p, isAnswer := errors.AsType[*apitype.Problem](err); isAnswer && p.Code != apitype.CodeNoLeader {
		return nil
	}
	for _, v := range volumes {
		if v.Name == name && v.Status == apitype.VolumeUnavailable {
			return fmt.Errorf("its node %s is lost", v.Node)
		}
	}
	return err
}
