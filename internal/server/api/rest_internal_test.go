package api

import (
	"context"
	"testing"
	"time"
)

// ReplaceEncodingRest replaces restAfterEncoding for a test that does not run in parallel.
func ReplaceEncodingRest(t *testing.T, rest func(context.Context, time.Time)) {
	before := restAfterEncoding
	restAfterEncoding = rest
	t.Cleanup(func() { restAfterEncoding = before })
}
