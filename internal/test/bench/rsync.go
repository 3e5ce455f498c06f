package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// rsyncPort is where the rsync daemon listens, on the spare address of a cluster.
const rsyncPort = 7411

const rsyncConfig = `use chroot = no
reverse lookup = no
log file = %[1]s/log
[bench]
path = %[1]s/copies
read only = no
auth users = bench
secrets file = %[1]s/secrets
`

// rsyncDaemon is the peer of the rows about files.
type rsyncDaemon struct {
	program, dir, ip string
	proc             *proc
}

// startRsyncDaemon starts a daemon beside a cluster. It returns nil if rsync is not installed.
func (l *lab) startRsyncDaemon(ctx context.Context, c *realCluster) (*rsyncDaemon, error) {
	d := &rsyncDaemon{program: l.findInstalledProgram("rsync", "rsync"), dir: filepath.Join(c.dir, "rsync"), ip: c.spareIP()}
	if d.program == "" {
		return nil, nil
	}
	config, password := fmt.Sprintf(rsyncConfig, d.dir), rand.Text()
	if os.Geteuid() == 0 {
		config += "uid = 0\ngid = 0\n" // the default is the user nobody, who may not enter the folder
	}
	write := func(name, text string) error { return os.WriteFile(filepath.Join(d.dir, name), []byte(text), 0o600) }
	err := errors.Join(os.MkdirAll(filepath.Join(d.dir, "copies"), 0o700), write("config", config), write("secrets", "bench:"+password), write("password", password))
	if err != nil {
		return nil, err
	}
	log := filepath.Join(d.dir, "log")
	d.proc, err = startProcess(log, d.program, "--daemon", "--no-detach", "--config", filepath.Join(d.dir, "config"), "--address", d.ip, "--port", fmt.Sprint(rsyncPort))
	if err != nil {
		return nil, err
	}
	err = retryUntilReady(ctx, func() error {
		conn, err := net.DialTimeout("tcp", d.addr(), time.Second)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	if err != nil {
		d.stop()
		return nil, fmt.Errorf("cannot start rsync: %w; %s", err, lastLogLines(log))
	}
	return d, nil
}

func (d *rsyncDaemon) addr() string { return fmt.Sprint(d.ip, ":", rsyncPort) }

// stop stops the daemon, which may be nil.
func (d *rsyncDaemon) stop() {
	if d != nil {
		d.proc.kill()
	}
}

// copyBuild runs rsync to make the daemon's folder with the given name match a build. addr is the address of the daemon
// or of a proxy in front of it.
func (d *rsyncDaemon) copyBuild(ctx context.Context, b *build, addr, name string, flags ...string) error {
	paths := []string{"--password-file", filepath.Join(d.dir, "password"), b.dir + "/", "rsync://bench@" + addr + "/bench/" + name}
	_, err := runCommand(newCommand(ctx, d.program, slices.Concat(flags, paths)...), nil)
	return err
}
