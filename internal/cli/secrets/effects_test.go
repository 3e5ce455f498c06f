package secrets

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

func TestNewSecretEndsKeptRun(t *testing.T) {
	program := &tree.Program{SecretEnv: map[string]string{"KEY": "shop/key"}}
	for status, ends := range map[apitype.ChildStatus]bool{
		{Path: "shop/db", KeptOn: "n3"}:                              true,
		{Path: "shop/db", KeptOn: "n3", Paused: new(apitype.Paused)}: false,
		{Path: "shop/db"}: false,
	} {
		var out strings.Builder
		PredictEffects([]workerProgram{{status, program}}, []string{"shop/key"}).printAffectedWorkers(&out, "will")
		if text := out.String(); strings.Contains(text, "will end the run of shop/db") != ends || strings.Contains(text, "nothing") == ends {
			t.Errorf("%+v: %s", status, text)
		}
	}
}
