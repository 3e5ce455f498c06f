package priority

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

const (
	// maxRestFactor leaves bulk work a tenth of a core under any load, so that a snapshot still gets done.
	maxRestFactor = 9
	// A writer rests after each stepBytes. It counts at most maxStepTime as work, because a longer step has waited
	// for something.
	stepBytes   = 256 << 10
	maxStepTime = 20 * time.Millisecond
)

// Load returns how many threads of the machine want a processor at this moment, divided by the number of processors.
// It returns 0 if the kernel does not say.
func Load() float64 {
	text, _ := os.ReadFile("/proc/loadavg")
	var average, runnable float64
	_, _ = fmt.Sscanf(string(text), "%f %f %f %f/", &average, &average, &average, &runnable) // runnable stays 0
	return runnable / float64(runtime.NumCPU())
}

// RestSince waits for as long as an ordinary process would have waited for a processor, if it had done the work that
// began at the given time. Call it without holding a lock.
func RestSince(ctx context.Context, began time.Time) {
	if raised.Load() {
		restAfter(ctx, time.Since(began))
	}
}

func restAfter(ctx context.Context, worked time.Duration) { wait.Sleep(ctx, restTime(worked, Load())) }

func restTime(worked time.Duration, load float64) time.Duration {
	return time.Duration(float64(worked) * min(max(load-1, 0), maxRestFactor))
}

// BulkWriter returns a writer that passes everything to w, and rests from time to time. The work of both the
// caller and w counts.
func BulkWriter(w io.Writer) io.Writer {
	if !raised.Load() {
		return w
	}
	return &bulkWriter{w: w, rest: restAfter, stepBegan: time.Now()}
}

type bulkWriter struct {
	w         io.Writer
	rest      func(context.Context, time.Duration)
	stepBegan time.Time
	written   int // in this step
}

// Write implements io.Writer.
func (b *bulkWriter) Write(p []byte) (total int, err error) {
	for total < len(p) && err == nil {
		var n int
		n, err = b.w.Write(p[total:min(len(p), total+stepBytes-b.written)])
		total += n
		b.written += n
		if b.written == stepBytes {
			b.rest(context.Background(), min(time.Since(b.stepBegan), maxStepTime))
			b.stepBegan, b.written = time.Now(), 0
		}
	}
	return total, err
}
