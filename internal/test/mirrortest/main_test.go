package mirrortest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
)

var (
	// randomFaults is how many faults TestRandomFaults injects.
	randomFaults, _ = strconv.Atoi(os.Getenv("SELFWARE_FAULTS"))
	// kernelDir has the unpacked package of the guests' kernel.
	kernelDir = os.Getenv("SELFWARE_MIRROR_KERNEL")
	// programs is the folder with the node's binary and the guests' first process.
	programs string
)

func TestMain(m *testing.M) {
	if randomFaults == 0 || kernelDir == "" || runtime.GOARCH != "amd64" {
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
		"for n in 1 2 3; do ip tuntap add guest$n mode tap && ip link set guest$n master lab up; done"))
	return errors.Join(err, lab.Install(lab.Root(), filepath.Join(programs, "selfware-node")), runOnHost("testdata/initrd "+kernelDir+" "+programs+"/initrd"))
}
