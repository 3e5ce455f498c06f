package machines

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
)

// writeBinary writes a copy of this test whose build information is that of selfware-node. The replacements must keep
// their length, so commit is one letter.
func writeBinary(t *testing.T, folder, arch, commit string) string {
	own, err := os.ReadFile("/proc/self/exe")
	wantSuccess(t, err)
	text := strings.ReplaceAll(string(own), "machines.test", "selfware-node")
	text = strings.ReplaceAll(text, "GOARCH="+runtime.GOARCH, "GOARCH="+arch)
	text = strings.ReplaceAll(text, "-buildmode=exe", "vcs.revision="+commit)
	return writeFile(t, folder, "selfware-node-linux-"+arch, text)
}

func TestAdviceForMixedArchitecturesLeadsToAFolderOfBinaries(t *testing.T) {
	machines := []*machine{{facts: map[string][]string{"arch": {"amd64"}}}, {facts: map[string][]string{"arch": {"arm64"}}}}
	bin := t.TempDir()
	amd := writeBinary(t, bin, "amd64", "a")
	for _, from := range []string{amd, bin} {
		_, err := Source{Folder: from}.findPayloads(machines, 0)
		wantText(t, fmt.Sprintln(err), "`make build-linux ARCH=arm64` in a checkout, and use --from bin\n")
	}

	writeBinary(t, bin, "arm64", "b")
	_, err := Source{Folder: bin}.findPayloads(machines, 0)
	wantText(t, fmt.Sprint(err), "different commits")

	arm := writeBinary(t, bin, "arm64", "a")
	files, err := Source{Folder: bin}.findPayloads(machines, 0)
	wantSuccess(t, err)
	if files["amd64"].path != amd || files["arm64"].path != arm {
		t.Errorf("got %+v", files)
	}
}
