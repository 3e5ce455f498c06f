package runner

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/claim"
)

func TestStartErrorsPointToTheSourceOfShippedFiles(t *testing.T) {
	g, files := newRig(t, Config{Store: newFakeStore(t)}), t.TempDir()
	writeProgram(t, files+"/plain", "#!/bin/sh\n", 0o444)
	writeProgram(t, files+"/script", "#!./plain\n", 0o555)
	for _, tt := range []struct {
		spec    Spec
		want    string
		advises bool
	}{
		{Spec{Argv: []string{"./plain"}, Dir: files}, "$(FILES)/plain is not executable", true},
		{Spec{Argv: []string{"./script"}, Dir: files}, `no execute permission for "$(FILES)/plain"`, true},
		{Spec{Argv: []string{files + "/gone"}}, `cannot start "$(FILES)/gone": there is no file $(FILES)/gone`, true},
		{Spec{Argv: sleepsLong, Dir: files + "/sub"}, "working dir $(FILES)/sub does not exist", true},
		{Spec{Argv: sleepsLong, Dir: files, EnvFile: "env"}, "$(FILES)/env", true},
		{Spec{Argv: []string{files + "/script"}, User: "no-such-user"}, "does not exist on this node", false},
		{Spec{Argv: []string{"/no/such/program"}, Dir: files}, "there is no file /no/such/program", false},
	} {
		tt.spec.Folders = &claim.Folders{Files: files}
		g.start(tt.spec)
		got := g.wait("c", Failed).Err
		if !strings.Contains(got, tt.want) || strings.Contains(got, files) || strings.HasSuffix(got, fixSourceAdvice) != tt.advises {
			t.Errorf("got %q; want %q, with advice: %v", got, tt.want, tt.advises)
		}
	}
}

func TestNoexecStoreIsNotBlamedOnTheSource(t *testing.T) {
	folders := folderState{files: []string{"/store/files"}}
	got := folders.explainShippedPaths(`cannot start "./api": ` + noexecReason + `"/store/files/api" elsewhere, or mount that with exec`)
	if got != `cannot start "./api": `+noexecStoreAdvice {
		t.Error(got)
	}
}
