package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// This file runs the programs of PostgreSQL.

// postgresRole is the name of the database's user, and of the database. It is also the account that runs the server if the
// benchmark runs as root, which PostgreSQL refuses.
const postgresRole = "postgres"

// postgres is an installation of PostgreSQL.
type postgres struct {
	bin string
	// dir belongs to the account of the server. It has the password, and the data of the server that runs without a node.
	dir, password string
	// account is nil if the server runs as the benchmark's own user.
	account *syscall.Credential
	// settings are further arguments of the server.
	settings []string
}

// findPostgres returns the newest installed version, and creates dir for it. It returns nil if there is none.
func (l *lab) findPostgres(dir string) (*postgres, error) {
	candidates, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	program := "postgres"
	if len(candidates) > 0 {
		program = slices.Max(candidates)
	}
	program = l.findInstalledProgram(program, "postgresql")
	if program == "" {
		return nil, nil
	}
	p := &postgres{bin: filepath.Dir(program), dir: dir, password: rand.Text()}
	// Connections through a port do not come from 127.0.0.1, which is all that initdb allows.
	const access = "host all all 127.0.0.0/8 password\n"
	err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(p.passwordFile(), []byte(p.password), 0o600), os.WriteFile(p.accessFile(), []byte(access), 0o600))
	if err != nil {
		return nil, err
	}
	if os.Geteuid() != 0 {
		return p, nil
	}
	account, err := user.Lookup(postgresRole)
	if err != nil {
		return nil, fmt.Errorf("cannot run PostgreSQL: %w", err)
	}
	uid, err1 := strconv.Atoi(account.Uid)
	gid, err2 := strconv.Atoi(account.Gid)
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	p.account = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	err = errors.Join(os.Chown(p.passwordFile(), uid, gid), os.Chown(p.accessFile(), uid, gid), os.Chown(dir, uid, gid))
	// The account must be able to reach its own folder and the stores.
	return p, errors.Join(err, os.Chmod(l.dir, 0o711), os.Chmod(filepath.Dir(dir), 0o711))
}

func (p *postgres) passwordFile() string { return filepath.Join(p.dir, "password") }
func (p *postgres) accessFile() string   { return filepath.Join(p.dir, "pg_hba.conf") }

// initArgv returns the command line that creates a database in the folder data.
func (p *postgres) initArgv(data string) []string {
	return []string{filepath.Join(p.bin, "initdb"), "--username", postgresRole, "--auth", "password", "--pwfile", p.passwordFile(), "--no-locale", data}
}

// serverArgv returns the command line of a server.
func (p *postgres) serverArgv(data, ip, port string) []string {
	argv := []string{filepath.Join(p.bin, "postgres"), "-D", data, "-h", ip, "-p", port, "-k", "", "-c", "hba_file=" + p.accessFile()}
	return append(argv, p.settings...)
}

// serverCommand returns a command that runs under the server's account.
func (p *postgres) serverCommand(ctx context.Context, argv []string) *exec.Cmd {
	cmd := newCommand(ctx, argv[0], argv[1:]...)
	cmd.Dir, cmd.SysProcAttr.Credential = p.dir, p.account
	return cmd
}

// runClient runs psql or pgbench on the server at addr, and returns its output.
func (p *postgres) runClient(ctx context.Context, addr, program string, args ...string) (string, error) {
	ip, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "", err
	}
	cmd := newCommand(ctx, filepath.Join(p.bin, program), args...)
	// The user's own variables could name another server.
	cmd.Env = []string{"PGHOST=" + ip, "PGPORT=" + port, "PGUSER=" + postgresRole, "PGPASSWORD=" + p.password}
	return runCommand(cmd, nil)
}

// waitForAnswer waits until the server at addr answers a query.
func (p *postgres) waitForAnswer(ctx context.Context, addr string) error {
	return retryUntilReady(ctx, func() error {
		_, err := p.queryNumber(ctx, addr, "select 1")
		return err
	})
}

// fill waits for the server at addr, and gives it the tables of pgbench, at the given scale.
func (p *postgres) fill(ctx context.Context, addr string, scale int) error {
	if err := p.waitForAnswer(ctx, addr); err != nil {
		return err
	}
	if _, err := p.runClient(ctx, addr, "pgbench", "--initialize", "--quiet", "--scale", fmt.Sprint(scale)); err != nil {
		return err
	}
	_, err := p.runClient(ctx, addr, "psql", "--no-psqlrc", "--command", "checkpoint")
	return err
}

func (p *postgres) queryNumber(ctx context.Context, addr, query string) (float64, error) {
	out, err := p.runClient(ctx, addr, "psql", "--no-psqlrc", "--no-align", "--tuples-only", "--command", query)
	if err != nil {
		return 0, err
	}
	return strconv.ParseFloat(strings.TrimSpace(out), 64)
}

// prepareCrash returns the pid of the server that runs in the folder data. It makes the kernel free the server's shared memory
// when its last process has exited, which a server that is killed cannot do itself.
func prepareCrash(data string) (pid int, err error) {
	const memoryLine = 6 // it has the key and the id of the memory
	text, err := os.ReadFile(filepath.Join(data, "postmaster.pid"))
	if err != nil {
		return 0, err
	}
	lines := strings.Split(string(text), "\n")
	var key, id int
	if _, err := fmt.Sscan(lines[0]+" "+lines[min(memoryLine, len(lines)-1)], &pid, &key, &id); err != nil {
		return 0, fmt.Errorf("cannot read the pid file of PostgreSQL: %w", err)
	}
	_, err = unix.SysvShmCtl(id, unix.IPC_RMID, nil)
	return pid, err
}

// barePostgres is a server that runs without a node.
type barePostgres struct {
	*postgres
	ip   string
	proc *proc
}

// barePostgresPort is where a barePostgres listens.
const barePostgresPort = "7412"

// startBare creates a database and starts a server on it. The caller must call stop.
func (p *postgres) startBare(ctx context.Context, ip string) (*barePostgres, error) {
	if _, err := runCommand(p.serverCommand(ctx, p.initArgv("data")), nil); err != nil {
		return nil, err
	}
	b := &barePostgres{postgres: p, ip: ip}
	return b, b.start(ctx)
}

func (b *barePostgres) addr() string { return net.JoinHostPort(b.ip, barePostgresPort) }

func (b *barePostgres) start(ctx context.Context) error {
	// A server that is killed leaves its shared memory behind, so only stop ends it.
	cmd := b.serverCommand(context.WithoutCancel(ctx), b.serverArgv("data", b.ip, barePostgresPort))
	p := &proc{cmd: cmd, done: make(chan struct{})}
	if err := p.start(); err != nil {
		return err
	}
	b.proc = p
	return nil
}

// stop makes a fast shutdown, and waits until the server has exited.
func (b *barePostgres) stop() {
	_ = b.proc.signal(syscall.SIGINT) // it may have exited already
	ctx, cancel := context.WithTimeout(context.Background(), readyTimeout)
	defer cancel()
	select {
	case <-b.proc.done:
	case <-ctx.Done():
		b.proc.kill()
	}
}
