package mirrortest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// database is a child with a volume, and the command line of a client that reads SQL and prints one line for each row.
// The client must exit at the first error. In it, HOST stands for the address of a guest.
type database struct {
	name, size string
	// keys are further lines of the child.
	keys   string
	script string
	client string
	port   int
	// intact is a query that fails or returns a row other than "ok" if the database is damaged.
	intact string
}

var (
	sqlite = database{
		name: "sqlite", port: 7000, size: "64MiB", client: "busybox nc HOST 7000", intact: "pragma integrity_check;",
		script: `exec busybox nc -ll -p 7000 -e sqlite3 -bail -cmd ".timeout 5000" -cmd "pragma synchronous=extra" "$VOLUME_SQLITE/db"`,
	}
	postgres = database{
		name: "postgres", port: 5432, keys: "    user: postgres\n    stop_signal: SIGINT\n", size: "192MiB", client: "psql -qAtX -v ON_ERROR_STOP=1 -h HOST -U postgres", intact: "select 'ok';",
		script: `PATH=$PATH:$(echo /usr/lib/postgresql/*/bin); cd "$VOLUME_POSTGRES"; ` +
			`if [ ! -e db ]; then rm -rf new; initdb -N -k --wal-segsize=1 --no-locale new && echo host all all all trust >>new/pg_hba.conf && ` +
			`sync -f . && mv new db || exit; fi; rm -f db/postmaster.pid; ` +
			`exec postgres -D db -h 0.0.0.0 -k "" -c shared_buffers=16MB -c max_wal_size=16MB -c recovery_init_sync_method=syncfs`,
	}
	mariadb = database{
		name: "mariadb", port: 3306, size: "192MiB", client: "mariadb --no-defaults -NBn --skip-reconnect -h HOST lab", intact: "select 'ok';",
		script: `cd "$VOLUME_MARIADB"; mkdir -p lab; exec mariadbd --no-defaults --user=root --datadir="$PWD" --tmpdir=/var/tmp --socket=/run/mariadb.sock ` +
			`--skip-grant-tables --skip-name-resolve --innodb-buffer-pool-size=16M --innodb-log-file-size=8M --innodb-use-native-aio=0 --aria-pagecache-buffer-size=1M --key-buffer-size=1M`,
	}
)

// child returns the database as a child of a tree file. Its volume is plain if size is empty.
func (d database) child(size string) string {
	text := fmt.Sprintf("  - id: %s\n    run: [sh, -c, %q]\n    volumes: [%[1]s]\n    nodes: [n1, n2]\n", d.name, strings.ReplaceAll(d.script, "$(", "$$(")) + d.keys
	if size != "" {
		text += "    mirror: " + size + "\n"
	}
	return text
}

func (d database) clientCommand(ctx context.Context, g *guest) *exec.Cmd {
	argv := strings.Fields(strings.Replace(d.client, "HOST", g.address(), 1))
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.WaitDelay = time.Second
	return cmd
}

// writer inserts numbered rows, and records which of them the database has confirmed. It tries both guests all the time,
// so it also notices a previous home that still confirms writes.
type writer struct {
	database
	c *cluster
	// pause is the time between two rows, in nanoseconds.
	pause      atomic.Int64
	lastNumber atomic.Int64

	mu        sync.Mutex
	confirmed []int64
	// lastAt is when the last row was confirmed, and longestGap the longest time between two rows since takeLongestGap.
	lastAt     time.Time
	longestGap time.Duration
}

func (c *cluster) startWriter(d database) *writer {
	w := &writer{database: d, c: c}
	w.pause.Store(int64(50 * time.Millisecond))
	ctx, cancel := context.WithCancel(context.Background())
	var clients sync.WaitGroup
	for _, g := range c.guests {
		clients.Go(func() {
			for wait.Sleep(ctx, 250*time.Millisecond) {
				w.writeUntilError(ctx, g)
			}
		})
	}
	c.t.Cleanup(func() { cancel(); clients.Wait() })
	return w
}

func (w *writer) writeUntilError(ctx context.Context, g *guest) {
	if !g.acceptsConnections(w.port) {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	timeout := time.AfterFunc(time.Minute, cancel) // longer than any freeze, so that a late confirmation counts
	defer timeout.Stop()
	cmd := w.clientCommand(ctx, g)
	input, _ := cmd.StdinPipe()
	output, _ := cmd.StdoutPipe()
	if cmd.Start() != nil {
		return
	}
	defer func() { cancel(); _ = cmd.Wait() }()
	defer context.AfterFunc(ctx, func() { output.Close() })()
	fmt.Fprintln(input, "create table if not exists numbers (n integer primary key, padding text);")
	for lines := bufio.NewScanner(output); wait.Sleep(ctx, time.Duration(w.pause.Load())); timeout.Reset(time.Minute) {
		number := w.lastNumber.Add(1)
		fmt.Fprintf(input, "insert into numbers values (%d, '%0200[1]d'); select %[1]d;\n", number)
		if !lines.Scan() || lines.Text() != fmt.Sprint(number) {
			return
		}
		w.recordConfirmed(number)
	}
}

func (w *writer) recordConfirmed(number int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.lastAt.IsZero() {
		w.longestGap = max(w.longestGap, time.Since(w.lastAt))
	}
	w.confirmed, w.lastAt = append(w.confirmed, number), time.Now()
}

func (w *writer) confirmedSoFar() []int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.confirmed[:len(w.confirmed):len(w.confirmed)]
}

func (w *writer) takeLongestGap() (gap time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	gap, w.longestGap = w.longestGap, 0
	return gap.Round(10 * time.Millisecond)
}

// forgetConfirmed is for a test that has given up writes on purpose.
func (w *writer) forgetConfirmed() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.confirmed = nil
}

// waitForWrites waits until the database has confirmed a few more rows.
func (w *writer) waitForWrites() {
	w.c.t.Helper()
	before := len(w.confirmedSoFar())
	waitUntil(w.c.t, w.name+" confirms writes", func() bool { return len(w.confirmedSoFar()) >= before+5 })
}

// findLostWrites returns the confirmed rows that the database lacks.
func (w *writer) findLostWrites() (lost []int64) {
	w.c.t.Helper()
	confirmed := w.confirmedSoFar()
	var rows []string
	waitFor(w.c.t, w.name+" lists its rows", func() (err error) {
		for _, g := range w.c.guests {
			if !g.acceptsConnections(w.port) {
				continue
			}
			ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
			cmd := w.clientCommand(ctx, g)
			cmd.Stdin = strings.NewReader("select n from numbers;\n" + w.intact + "\n")
			output, _ := cmd.CombinedOutput()
			cancel()
			if rows = strings.Fields(string(output)); len(rows) > 0 && rows[len(rows)-1] == "ok" {
				return nil
			}
			err = fmt.Errorf("%s", output[max(0, len(output)-500):])
		}
		return errors.Join(err, errors.New("no guest has answered"))
	})
	present := make(map[int64]bool)
	for _, row := range rows {
		number, _ := strconv.ParseInt(row, 10, 64)
		present[number] = true
	}
	for _, number := range confirmed {
		if !present[number] {
			lost = append(lost, number)
		}
	}
	return lost
}

// checkNothingIsLost waits until the database works, and fails the test if it lacks a confirmed row (P29).
func (w *writer) checkNothingIsLost() {
	w.c.t.Helper()
	w.waitForWrites()
	if lost := w.findLostWrites(); len(lost) > 0 {
		w.c.t.Fatalf("%s has lost %d confirmed rows, beginning with %d", w.name, len(lost), lost[0])
	}
}
