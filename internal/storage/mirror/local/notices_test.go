package local

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/wire/notice"
)

func TestNoticesAboutTheFileSystem(t *testing.T) {
	for want, r := range map[notice.Kind]steps.Report{
		notice.VolumeNearlyFull: {Used: 16, Capacity: 100, UsedInodes: 90, Inodes: 100},
		notice.VolumeDamaged:    {Damage: "it cannot be mounted", Fault: "cannot mount it", UsedInodes: 89, Inodes: 100},
	} {
		if all := noticesOf(r, time.Now()); len(all) != 1 || all[0].Kind != want {
			t.Errorf("the notices are %v, want only %s", all, want)
		}
	}
}
