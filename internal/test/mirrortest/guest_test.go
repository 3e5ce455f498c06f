package mirrortest

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// outsideAddress is the address of the node that runs beside the guests. It cannot keep mirrors.
const outsideAddress = "10.9.0.1"

func runOnHost(script string) error {
	if output, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", script, err, output)
	}
	return nil
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// guest is a virtual machine with a node.
type guest struct {
	t      testing.TB
	number int
	dir    string
	// memory is its size in MiB.
	memory int
	cmd    *exec.Cmd // nil while the power is off
	store  *disk     // is replaced at each boot
}

func newGuest(t testing.TB, number int, h hardware, dir string) *guest {
	g := &guest{t: t, number: number, memory: cmp.Or(h.memoryMiB, 640), dir: filepath.Join(dir, fmt.Sprint(number))}
	check(t, runOnHost(fmt.Sprintf("mkdir %s; cd %[1]s; truncate -s 1G system; truncate -s %dG store; for disk in system store; do "+
		"mkfs.ext4 -q -b 4096 -N 200000 -J size=64 -E lazy_itable_init=0 $disk; done", g.dir, cmp.Or(h.storeGiB, 12))))
	return g
}

func (g *guest) name() string    { return fmt.Sprint("n", g.number) }
func (g *guest) address() string { return fmt.Sprint("10.9.0.1", g.number) }

func (g *guest) commandLine() string {
	device, settings := fmt.Sprintf("guest%d", g.number), fmt.Sprintf("NUMBER=%d LAB=%s", g.number, programs)
	mac := fmt.Sprint("02:00:00:00:00:0", g.number)
	return fmt.Sprintf("exec qemu-system-x86_64 -m %[6]d -nodefaults -display none -serial stdio -no-reboot -kernel %[1]s/boot/vmlinuz-* -initrd %[2]s/initrd "+
		"-netdev tap,id=net,ifname=%[3]s,script=no,downscript=no -device virtio-net,netdev=net,mac=%[4]s "+
		"-drive file=system,format=raw,if=virtio,cache=unsafe -drive file=nbd:unix:store.nbd,format=raw,if=virtio "+
		"-virtfs local,path=/,mount_tag=host,security_model=none,readonly=on,multidevs=remap "+
		"-append 'console=ttyS0 mitigations=off cryptomgr.notests init_on_alloc=0 MODULES=%[1]s/lib/modules %[5]s'", kernelDir, programs, device, mac, settings, g.memory)
}

// powerOn starts the guest unless it runs, and does not wait for it.
func (g *guest) powerOn() {
	if g.cmd != nil {
		return
	}
	console, err := os.OpenFile(filepath.Join(g.dir, "console"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	check(g.t, err)
	defer console.Close()
	g.store, err = powerOnDisk(filepath.Join(g.dir, "store"))
	check(g.t, err)
	// The guest gets precedence over other work on the host, which would otherwise cost it its lease.
	g.cmd = exec.Command("sh", "-c", "echo -10 >/proc/self/autogroup; "+g.commandLine())
	g.cmd.Dir, g.cmd.Stdout, g.cmd.Stderr = g.dir, console, console
	g.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	check(g.t, g.cmd.Start())
}

func (g *guest) cutPower() {
	if g.cmd != nil {
		_ = g.cmd.Process.Kill()
		_ = g.cmd.Wait()
		g.cmd = nil
		check(g.t, g.store.cutPower())
	}
}

// sendSignal freezes the guest with SIGSTOP, or lets it continue with SIGCONT.
func (g *guest) sendSignal(signal syscall.Signal) {
	if g.cmd != nil {
		check(g.t, g.cmd.Process.Signal(signal))
	}
}

// setLink changes the guest's port on the bridge, with the arguments of "ip link set".
func (g *guest) setLink(settings string) {
	check(g.t, runOnHost(fmt.Sprintf("ip link set guest%d %s", g.number, settings)))
}

// tryRun runs a shell script in the guest, and returns its output.
func (g *guest) tryRun(script string) (string, error) {
	conn, err := net.DialTimeout("tcp", g.address()+":2000", 2*time.Second)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(patience))
	fmt.Fprintf(conn, "( %s\n) </dev/null 2>&1; printf '\\n\\0%%d\\n' $?; exit\n", script)
	reader := bufio.NewReader(conn)
	output, err := reader.ReadString(0)
	output = strings.TrimSpace(strings.TrimSuffix(output, "\x00"))
	if code, _ := reader.ReadString('\n'); err == nil && code != "0\n" {
		err = fmt.Errorf("exit code %s", strings.TrimSpace(code))
	}
	if err != nil {
		return output, fmt.Errorf("%s on %s: %w: %s", script, g.name(), err, output)
	}
	return output, nil
}

// run is like tryRun, but waits until the guest accepts the script.
func (g *guest) run(script string) (output string) {
	g.t.Helper()
	waitFor(g.t, g.name()+" answers", func() (err error) {
		output, err = g.tryRun(script)
		if failure, isNetwork := errors.AsType[*net.OpError](err); !isNetwork || failure.Op != "dial" {
			check(g.t, err)
		}
		return err
	})
	return output
}

func (g *guest) waitForBoot() { g.run("true") }

// setStoreDisk replaces the mapping of the store's disk. In target, $disk stands for the real disk.
func (g *guest) setStoreDisk(target string) {
	g.run(`disk=/dev/vdb; dmsetup load store --table "0 $(blockdev --getsz $disk) ` + target + `" && ` +
		`dmsetup suspend --nolockfs --noudevsync store && dmsetup resume --noudevsync store`)
}

// installProgram chooses the binary of selfware-node, also for later boots.
func (g *guest) installProgram(path string) {
	g.run("ln -sf " + path + " /run/system/selfware-node; sync /run/system")
}

// hangStoreDisk makes the store's disk answer no request, until repairEverything or a power cut.
func (g *guest) hangStoreDisk() { g.store.isHung.Store(true) }

// describe returns what helps to understand a failure.
func (g *guest) describe() string {
	const printLog = `tail -n 70 /run/system/log | tr -d '\0'` // a power cut leaves zero bytes, at which tryRun would stop reading
	state, err := g.tryRun("cat /proc/drbd; ps -eo pid,stat,wchan:20,args | grep -v ' [SI][<Nsl]* .*\\]$'; " + printLog)
	console, _ := exec.Command("tail", "-n", "60", filepath.Join(g.dir, "console")).Output()
	return fmt.Sprintf("=== %s (%v)\n%s\n%s", g.name(), err, state, console)
}

func (g *guest) acceptsConnections(port int) bool {
	conn, err := net.DialTimeout("tcp", net.JoinHostPort(g.address(), fmt.Sprint(port)), time.Second)
	if err == nil {
		conn.Close()
	}
	return err == nil
}
