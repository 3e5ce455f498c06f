package host

import (
	"context"
	"time"

	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/internal/wire/plan"
)

// noticesTimeout is how long the store may take to send its notices.
const noticesTimeout = 500 * time.Millisecond

// Notices returns the problems that the store reports. A store that does not answer has none: the leader reports that.
func (h *Host) Notices() []notice.Notice {
	if !h.hadStore.Load() {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), noticesTimeout)
	defer cancel()
	report, _ := h.client.WaitReport(ctx, plan.Report{})
	return report.Notices
}
