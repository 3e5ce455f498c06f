//go:build linux

package netns

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/container/layout"
)

// helperArg is the first argument of this binary when it runs as a helper. With further arguments the helper executes
// pasta. Without them it only keeps new namespaces alive until it is killed.
const helperArg = "__selfware_network"

// The helper mounts private folders at deviceFolder and usersFolder, for the files that pasta must open.
const (
	deviceFolder = "/dev/net"
	tunDevice    = deviceFolder + "/tun"
	userFile     = deviceFolder + "/userns"
	usersFolder  = "/run/user"
)

const resolvConfFile = "/etc/resolv.conf"

// networkFile is where pasta opens the network namespace. The AppArmor profile in the package passt allows a namespace
// file only in /run/user/UID/netns, where rootless Podman has it.
var networkFile = fmt.Sprintf("%s/%d/netns/net", usersFolder, layout.FirstID)

// FindPasta returns the path of pasta, or an error that says what this machine lacks.
func FindPasta() (string, error) {
	path, err := exec.LookPath("pasta")
	if err != nil {
		return "", errors.New("pasta is not installed; install the package passt")
	}
	if _, err := exec.LookPath("nsenter"); err != nil {
		return "", errors.New("nsenter is not installed; install the package util-linux")
	}
	if _, err := os.Stat(tunDevice); err != nil {
		return "", errors.New("there is no " + tunDevice + "; run modprobe tun")
	}
	return path, nil
}

// PastaArgs returns the arguments with which this binary runs pasta for the namespaces. The namespaces must stay open
// until IsConnected returns true.
func (n *Namespaces) PastaArgs(pasta string) []string {
	user, network := n.Paths()
	return []string{helperArg, pasta, user, network}
}

// MaybeHelper makes this process the helper if it was started as one, and then does not return.
func MaybeHelper() {
	if len(os.Args) < 2 || os.Args[1] != helperArg {
		return
	}
	if len(os.Args) == 5 {
		fmt.Fprintln(os.Stderr, "cannot start pasta:", execPasta(os.Args[2], os.Args[3], os.Args[4]))
	} else {
		time.Sleep(time.Minute)
	}
	os.Exit(1)
}

// execPasta returns only if it fails.
func execPasta(pasta, user, network string) error {
	runtime.LockOSThread() // only this thread gets the new mount namespace
	if err := mountFilesForPasta(user, network); err != nil {
		return err
	}
	nsenter, err := exec.LookPath("nsenter")
	if err != nil {
		return err
	}
	resolvConf, _ := os.ReadFile(resolvConfFile) // without it, there is nothing to forward
	mountResolvConfOverLink()
	// pasta runs as the root of the user namespace, as under rootless Podman. A Go program cannot enter that by itself.
	// Without --no-map-gw and the four "none", pasta would connect the container to the machine's 127.0.0.1.
	return syscall.Exec(nsenter, append([]string{
		"nsenter", "--user=" + userFile, "--setuid=0", "--setgid=0", "--",
		pasta, "--foreground", "--quiet", "--ipv4-only", "--config-net", "--ns-ifname", "eth0",
		"--address", Address.String(), "--netmask", "24", "--gateway", gateway.String(),
		"--no-map-gw", "--tcp-ports", "none", "--udp-ports", "none", "--tcp-ns", "none", "--udp-ns", "none",
		"--netns", networkFile, "--no-netns-quit",
	}, forwardingArgs(string(resolvConf))...), os.Environ())
}

// forwardingArgs returns the arguments that make pasta forward queries to a name server on loopback, if the machine's
// /etc/resolv.conf needs that. They must not be used otherwise: pasta would give the answers of the first name server
// the address of its own resolver, and the container would drop them.
func forwardingArgs(machine string) []string {
	if !strings.Contains(ResolvConf(machine), "nameserver "+resolver.String()+"\n") {
		return nil
	}
	return []string{"--dns-forward", resolver.String()}
}

// mountFilesForPasta lets pasta's user open the namespaces and the tun device, which may belong to root alone. It uses
// a new mount namespace, so no other process sees these files.
func mountFilesForPasta(user, network string) error {
	var tun unix.Stat_t
	if err := unix.Stat(tunDevice, &tun); err != nil {
		return fmt.Errorf("%s: %w", tunDevice, err)
	}
	if err := unix.Unshare(unix.CLONE_NEWNS); err != nil {
		return fmt.Errorf("cannot create a mount namespace: %w", err)
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_SLAVE, ""); err != nil {
		return fmt.Errorf("cannot make its mounts private: %w", err)
	}
	defer unix.Umask(unix.Umask(0o022)) // pasta's user must be able to enter the new folders
	for _, folder := range []string{deviceFolder, usersFolder} {
		if err := os.MkdirAll(folder, 0o755); err != nil { // a machine without systemd may lack usersFolder
			return err
		}
		if err := unix.Mount("tmpfs", folder, "tmpfs", unix.MS_NOSUID|unix.MS_NOEXEC, "mode=755,size=64k"); err != nil {
			return fmt.Errorf("cannot mount %s: %w", folder, err)
		}
	}
	if err := os.MkdirAll(filepath.Dir(networkFile), 0o755); err != nil {
		return err
	}
	if err := errors.Join(unix.Mknod(tunDevice, unix.S_IFCHR|0o600, int(tun.Rdev)), os.Chown(tunDevice, layout.FirstID, layout.FirstID)); err != nil {
		return fmt.Errorf("cannot create %s: %w", tunDevice, err)
	}
	for file, namespace := range map[string]string{userFile: user, networkFile: network} {
		if err := errors.Join(os.WriteFile(file, nil, 0o444), unix.Mount(namespace, file, "", unix.MS_BIND, "")); err != nil {
			return fmt.Errorf("cannot mount the namespace %s: %w", namespace, err)
		}
	}
	return nil
}

// mountResolvConfOverLink makes /etc/resolv.conf a regular file in the helper's mount namespace, if it is a symbolic link
// as with systemd-resolved. Debian 12's AppArmor profile does not let pasta read the target of the link, so pasta would
// not know where to forward queries. Errors are ignored, because pasta can follow the link on other systems.
func mountResolvConfOverLink() {
	if _, err := os.Readlink(resolvConfFile); err != nil {
		return
	}
	target, err := unix.OpenTree(unix.AT_FDCWD, resolvConfFile, unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC)
	if err != nil {
		return
	}
	defer unix.Close(target)
	_ = unix.MoveMount(target, "", unix.AT_FDCWD, resolvConfFile, unix.MOVE_MOUNT_F_EMPTY_PATH) // unlike Mount, it does not follow the link
}

// PastaFailure picks the reason for an exit from the last output of pasta.
func PastaFailure(output string) string {
	reason := "it wrote no reason"
	for line := range strings.Lines(output) {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasSuffix(line, "to syslog") {
			reason = line
		}
	}
	if strings.Contains(strings.ToLower(reason), "external") {
		reason += " (pasta needs a default route for IPv4)"
	}
	return reason
}

// ResolvConf adapts the machine's /etc/resolv.conf for use in a container. pasta forwards queries for a name server
// on loopback, which the container could not reach. It has no IPv6, so such servers are left out.
func ResolvConf(machine string) string {
	var out strings.Builder
	servers := 0
	for line := range strings.Lines(machine) {
		words := strings.Fields(line)
		if len(words) < 2 || words[0] != "nameserver" {
			if len(words) > 1 && !strings.ContainsAny(words[0][:1], "#;") {
				fmt.Fprintln(&out, strings.Join(words, " "))
			}
			continue
		}
		ip, _ := netip.ParseAddr(words[1])
		if !ip.Is4() || ip.IsLoopback() && servers > 0 { // pasta forwards only to the first server
			continue
		}
		if ip.IsLoopback() {
			ip = resolver
		}
		servers++
		fmt.Fprintln(&out, "nameserver", ip)
	}
	return out.String()
}
