package folder

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/layout"
)

func TestOnlyAVolumeMayHavePipesAndDevices(t *testing.T) {
	for _, e := range []Entry{{Kind: Pipe}, {Kind: CharDevice, Target: "1:3"}, {Kind: BlockDevice, Target: "7:0"}} {
		e.Path, e.Mode = layout.RootFolder+"/special", ModeReadOnly
		shipped := manifestOf(dirEntry(layout.RootFolder), e)
		check(t, shipped.Validate())
		image := manifestOf(fileEntry(layout.ConfigFile, "{}"), dirEntry(layout.RootFolder), e)
		image.Entries[0].Mode = layout.FolderMode
		image.Sort()
		for _, m := range []*Manifest{shipped, image} {
			if err := m.CheckStorable(); err == nil || !strings.Contains(err.Error(), "pipes or devices") {
				t.Errorf("for the kind %d, the error is %v", e.Kind, err)
			}
		}
	}
}
