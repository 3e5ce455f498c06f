package node

import (
	"errors"
	"testing"

	"github.com/selfware/selfware/doctor"
)

func TestLackOfRuntimeIsWarningOnlyWithImages(t *testing.T) {
	for hasImages, want := range map[bool]doctor.Level{false: doctor.Note, true: doctor.Watch} {
		if got := imageSupportFinding(errors.New("runc is not installed"), hasImages); got.Level != want {
			t.Errorf("images in the cluster: %v; got %+v", hasImages, got)
		}
	}
}
