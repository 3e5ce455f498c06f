package upload

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestRetryGivesUpOnlyWithoutProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, cause := time.Now(), errors.New("no leader")
		err := Retry(t.Context(), func() (bool, error) {
			return time.Since(began) < 3*retryTimeout, &temporaryError{cause.Error(), cause}
		})
		if took := time.Since(began); !errors.Is(err, cause) || took.Round(retryTimeout) != 4*retryTimeout {
			t.Errorf("%v after %v", err, took)
		}
	})
}

func TestRetryDoesNotRepeatOtherErrors(t *testing.T) {
	attempts, cause := 0, errors.New("no room")
	err := Retry(t.Context(), func() (bool, error) {
		attempts++
		return true, cause
	})
	if !errors.Is(err, cause) || attempts != 1 {
		t.Errorf("%v after %d attempts", err, attempts)
	}
}
