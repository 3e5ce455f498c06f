package drbd

import (
	"context"
	"testing"
	"testing/synctest"
)

func TestCommandCountsUntilTheKernelHasAnswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		device, answer := Device{Minor: 3}, make(chan []byte)
		if _, err := device.runCommand(t.Context(), commandTimeout, func(context.Context) ([]byte, error) { return <-answer, nil }); err == nil {
			t.Error("a command without an answer has succeeded")
		}
		if device.CheckNoLateCommand() == nil {
			t.Error("a command that has timed out is forgotten, although it may still take effect")
		}
		if err := (Device{Minor: 4}).CheckNoLateCommand(); err != nil {
			t.Errorf("another device must wait too: %v", err)
		}
		close(answer)
		synctest.Wait()
		if err := device.CheckNoLateCommand(); err != nil {
			t.Errorf("after the answer: %v", err)
		}
	})
}
