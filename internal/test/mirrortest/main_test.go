package mirrortest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
)

var (
	// randomFaults is how many faults TestRandomFaults injects.
	randomFaults, _ = strconv.Atoi(os.Getenv("SELFWARE_MIRROR"))
	// kernelDir is empty unless the guests run in qemu.
	kernelDir = os.Getenv("SELFWARE_MIRROR_KERNEL")
	// profile is wan by default, because slow guests keep losing the short leases of lan.
	profile = gossip.Profile(cmp.Or(os.Getenv("SELFWARE_MIRROR_PROFILE"), "wan"))
	// programs is the folder with the node's binary and the guests' first process.
	programs string
)

func TestMain(m *testing.M) {
	if randomFaults == 0 || runtime.GOARCH != "amd64" {
		fmt.Println("needs make test-mirror, on amd64")
		return
	}
	imagetest.RestartInNamespaces()
	err := errors.New("cannot create a network namespace; run the tests as root")
	if imagetest.HasOwnNetwork() {
		err = installPrograms()
	}
	code := 1
	if err == nil {
		code = m.Run()
	} else {
		fmt.Println(err)
	}
	os.RemoveAll(programs)
	os.Exit(code)
}

func installPrograms() (err error) {
	if programs, err = os.MkdirTemp("", "selfware-mirror-"); err != nil {
		return err
	}
	err = errors.Join(os.Chmod(programs, 0o755), lab.CopyProgram("testdata/init", programs), runOnHost("ip link add lab type bridge && "+
		"ip link set lab address 02:00:00:00:00:99 up && ip address add "+outsideAddress+"/24 dev lab && "+
		"for n in 1 2; do ip tuntap add guest$n mode tap && ip link set guest$n master lab up; done"))
	binary := filepath.Join(programs, "selfware-node")
	switch prebuilt := os.Getenv("SELFWARE_MIRROR_BIN"); {
	case kernelDir != "":
		return errors.Join(err, lab.Install(lab.Root(), binary), runOnHost("testdata/initrd "+kernelDir+" "+programs+"/initrd"))
	case prebuilt != "":
		return errors.Join(err, lab.CopyProgram(prebuilt, binary))
	}
	return errors.Join(err, lab.Build(lab.Root(), binary, "-trimpath", "-tags=mirrorlab"))
}
