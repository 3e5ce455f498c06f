package await

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestDeployFailsOnlyIfAConversionOfItsTreeHasFailed(t *testing.T) {
	volumes := []apitype.Volume{
		{Name: "shop/plain", User: "shop/cache"},
		{Name: "shop/data", User: "shop/db", Mirror: &apitype.VolumeMirror{State: "catching_up", Standby: "n2"}},
		{Name: "blog/data", User: "blog/db", Mirror: &apitype.VolumeMirror{State: "unprotected", ConversionError: "no space"}},
	}
	var output strings.Builder
	if err := reportMirrors(&output, volumes, []string{"shop"}); err != nil || output.String() != "volume shop/data: not protected until n2 has caught up\n" {
		t.Errorf("got the output %q and the error %v", output.String(), err)
	}
	if err := reportMirrors(&output, volumes, []string{"blog"}); err == nil || !strings.Contains(err.Error(), "no space") {
		t.Errorf("got the error %v", err)
	}
}
