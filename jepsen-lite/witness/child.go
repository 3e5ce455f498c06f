package witness

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/faults"
	"github.com/selfware/selfware/jepsen-lite/history"
)

// Pace is the default interval between two heartbeats.
const Pace = 20 * time.Millisecond

// Script says how a witness behaves.
type Script struct {
	Socket string
	// Crash is the mean time until the witness crashes, or 0 if it never does. Exit is the exit code of
	// a crash.
	Crash time.Duration
	Exit  int
	// Deaf makes the witness ignore SIGTERM. Otherwise it exits Linger after the signal.
	Deaf   bool
	Linger time.Duration
	// Watchdog makes the witness send heartbeats to its node, and lets the tester hang it.
	Watchdog bool
	// Count is the interval between attempts to increment the collector's register. 0 means no attempts.
	Count time.Duration
	// Serve makes the witness serve a register on its port.
	Serve bool
	// Save is the interval between increments of a counter in a volume, whose name is the child's id. 0 means no volume.
	Save time.Duration
	// Payload is the PayloadChecksum of the shipped PayloadFile, or "" if there is none.
	Payload string
	// Every replaces Pace. It is for machines with thousands of witnesses.
	Every time.Duration
	// Sleeper replaces the witness with a shell that only waits. The collector must be able to see its process id. Of
	// the other fields, only Socket and Every apply.
	Sleeper bool
}

// Args returns the command-line arguments for a witness with this script.
func (s Script) Args() []string {
	args := []string{"witness", "-socket", s.Socket}
	for name, d := range map[string]time.Duration{"-crash": s.Crash, "-linger": s.Linger, "-count": s.Count, "-save": s.Save, "-every": s.Every} {
		if d > 0 {
			args = append(args, name, d.String())
		}
	}
	if s.Exit != 0 {
		args = append(args, "-exit", fmt.Sprint(s.Exit))
	}
	if s.Payload != "" {
		args = append(args, "-payload", s.Payload)
	}
	if s.Deaf {
		args = append(args, "-deaf")
	}
	if s.Watchdog {
		args = append(args, faults.WatchdogFlag)
	}
	if s.Serve {
		args = append(args, "-serve")
	}
	return args
}

// Main implements `jepsen-lite witness`. It runs the script in args and returns the exit code.
func Main(args []string) int {
	if len(args) > 0 && args[0] == loadCommand {
		return loadMain(args[1:])
	}
	var s Script
	flags := flag.NewFlagSet("witness", flag.ContinueOnError)
	flags.StringVar(&s.Socket, "socket", "", "socket of the tester")
	flags.DurationVar(&s.Crash, "crash", 0, "mean time to a crash")
	flags.IntVar(&s.Exit, "exit", 1, "exit code of a crash")
	flags.BoolVar(&s.Deaf, "deaf", false, "ignore SIGTERM")
	flags.BoolVar(&s.Watchdog, faults.WatchdogFlag[1:], false, "send heartbeats to the node, and hang after SIGUSR1")
	flags.DurationVar(&s.Linger, "linger", 0, "time to stop")
	flags.DurationVar(&s.Count, "count", 0, "time between two attempts at the register")
	flags.DurationVar(&s.Every, "every", 0, "time between two beats, if not the usual one")
	flags.DurationVar(&s.Save, "save", 0, "time between two increments of the counter in the volume")
	flags.StringVar(&s.Payload, "payload", "", "checksum of the shipped payload")
	flags.BoolVar(&s.Serve, "serve", false, "serve a register on $PORT")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	code, err := runScript(s)
	if err != nil {
		fmt.Fprintln(os.Stderr, "witness:", err)
	}
	return code
}

// exitNoTester is the exit code of a witness that cannot reach the tester.
const exitNoTester = 3

// child is a running witness. One goroutine owns it.
type child struct {
	Script
	conn            net.Conn
	testerLines     chan string // lines received from the tester
	hangSignals     chan os.Signal
	exitTimer       *time.Timer // fires at the crash, or at the end of Linger
	exitCode        int         // used when exitTimer fires
	counter         *counter    // nil without a volume
	crashesDisabled bool
}

func runScript(s Script) (code int, err error) {
	sigterm := make(chan os.Signal, 4)
	signal.Notify(sigterm, syscall.SIGTERM)
	hangSignals := make(chan os.Signal, 4)
	signal.Notify(hangSignals, faults.HangSignal, faults.ContinueSignal)
	conn, err := net.Dial("unix", s.Socket)
	if err != nil {
		return exitNoTester, fmt.Errorf("cannot reach the tester: %w", err)
	}
	defer conn.Close()
	c := &child{Script: s, conn: conn, testerLines: make(chan string, 8), hangSignals: hangSignals, exitTimer: time.NewTimer(time.Hour), exitCode: s.Exit}
	me := newBornBeat()
	me.Every = s.Every
	if s.Crash > 0 {
		c.exitTimer.Reset(randomCrashDelay(me, s.Crash))
	}
	if err := json.NewEncoder(conn).Encode(me); err != nil {
		return exitNoTester, err
	}
	if err := notifyNode("READY=1"); err != nil {
		return 1, fmt.Errorf("cannot notify the node: %w", err)
	}
	if s.Serve {
		if err := startRegisterServer(filepath.Join(filepath.Dir(s.Socket), valuesDir), me); err != nil {
			return 1, fmt.Errorf("cannot serve the register: %w", err)
		}
	}
	if err := c.inspectFolders(); err != nil {
		return 1, err
	}
	go readTesterLines(conn, c.testerLines)
	return c.run(sigterm)
}

// inspectFolders reports what the witness finds in its shipped files and in its volume.
func (c *child) inspectFolders() (err error) {
	if c.Payload != "" {
		err = c.reportStored(verifyPayload(c.Payload), nil)
	}
	if c.Save == 0 || err != nil {
		return err
	}
	var found history.Stored
	c.counter, found, err = openCounter(volumePath())
	return c.reportStored(found, err)
}

// reportStored sends a report to the tester, unless the operation that made it has failed.
func (c *child) reportStored(s history.Stored, failure error) error {
	if failure != nil {
		return fmt.Errorf("cannot use the volume: %w", failure)
	}
	text, err := json.Marshal(s)
	if err == nil {
		_, err = fmt.Fprintf(c.conn, "%s %s\n", storedWord, text)
	}
	return err
}

// storedWord begins a line that has a history.Stored as JSON.
const storedWord = "stored"

// randomCrashDelay returns an exponentially distributed time until the crash. The same child and epoch
// always get the same time.
func randomCrashDelay(born history.Beat, mean time.Duration) time.Duration {
	h := fnv.New64a()
	io.WriteString(h, born.Child)
	rng := rand.New(rand.NewPCG(h.Sum64(), born.Epoch))
	return max(Pace, time.Duration(rng.ExpFloat64()*float64(mean)))
}

// readTesterLines sends each line from conn to lines, and closes lines when the connection ends.
func readTesterLines(conn net.Conn, lines chan<- string) {
	defer close(lines)
	scanner := bufio.NewScanner(conn)
	for scanner.Scan() {
		lines <- scanner.Text()
	}
}

func (c *child) run(sigterm <-chan os.Signal) (int, error) {
	beat := time.NewTicker(max(Pace, c.Every))
	defer beat.Stop()
	count, save := time.Tick(c.Count), time.Tick(c.Save) // nil for an interval of 0
	var watchdog <-chan time.Time
	if c.Watchdog {
		watchdog = time.Tick(watchdogInterval)
	}
	for {
		var err error
		select {
		case <-beat.C:
			err = c.sendToTester("here")
		case <-watchdog:
			_ = notifyNode("WATCHDOG=1") // the node's agent may be down
		case sig := <-c.hangSignals:
			if sig == faults.HangSignal {
				err = c.hang()
			}
		case <-count:
			err = c.sendToTester("add")
		case <-save:
			err = c.reportStored(c.counter.increment())
		case line, ok := <-c.testerLines:
			err = errTesterGone
			if ok {
				err = c.handleTesterCommand(line)
			}
		case <-sigterm:
			err = c.sendToTester("term")
			if c.Deaf {
				break
			}
			c.exitCode = 0
			c.exitTimer.Reset(c.Linger)
			count = nil
		case <-c.exitTimer.C:
			if c.counter != nil && c.exitCode == 0 {
				err = c.reportStored(c.counter.flush())
			}
			return c.exitCode, errors.Join(err, c.sendToTester("ends"))
		}
		if err != nil {
			return exitNoTester, err
		}
	}
}

var errTesterGone = errors.New("the tester is gone")

// handleTesterCommand handles one line from the tester. The only command is "calm", which cancels the
// scripted crash.
func (c *child) handleTesterCommand(line string) error {
	if word, _, _ := strings.Cut(line, " "); word == "calm" && !c.crashesDisabled {
		c.crashesDisabled = true
		if c.exitCode != 0 {
			c.exitTimer.Stop()
		}
	}
	return nil
}

func (c *child) sendToTester(what string) error {
	_, err := fmt.Fprintf(c.conn, "%s %d\n", what, history.Now())
	return err
}

// newBornBeat returns the Born beat of this process, from the environment that the node gave it.
func newBornBeat() history.Beat {
	b := history.Beat{
		Time: history.Now(), SinceFork: timeSinceFork(), Type: history.Born, PID: os.Getpid(),
		Child: os.Getenv("SELFWARE_CHILD"), Node: os.Getenv("SELFWARE_NODE"), Reason: os.Getenv("SELFWARE_START_REASON"),
	}
	b.Generation, b.Epoch = parseEpoch(os.Getenv("SELFWARE_EPOCH"))
	boot, _ := os.ReadFile("/proc/sys/kernel/random/boot_id") // the boot ID is optional
	b.Boot = strings.TrimSpace(string(boot))
	return b
}

// parseEpoch parses SELFWARE_EPOCH, which is an epoch with or without a generation before it. The epoch
// is either one number, or a log index and a position.
func parseEpoch(text string) (generation, number uint64) {
	parts := strings.FieldsFunc(text, func(r rune) bool { return r < '0' || r > '9' })
	n := make([]uint64, len(parts))
	for i, p := range parts {
		fmt.Sscan(p, &n[i])
	}
	switch len(n) {
	case 1:
		return 0, n[0]
	case 2:
		return n[0], n[1]
	case 3:
		return n[0], n[1]<<16 | n[2]
	}
	return 0, 0
}

// notifyNode sends a line of sd_notify to the node, if the node listens for that.
func notifyNode(line string) error {
	socket := os.Getenv("NOTIFY_SOCKET")
	if socket == "" {
		return nil
	}
	conn, err := net.Dial("unixgram", socket)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = io.WriteString(conn, line)
	return err
}

// timeSinceFork returns the age of this process, exact to 10 ms. It returns 0 if the kernel does not say.
func timeSinceFork() time.Duration {
	const startField, tick = 19, 10 * time.Millisecond // see proc_pid_stat(5)
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &now) // every Linux has this clock
	stat, _ := os.ReadFile("/proc/self/stat")
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	var ticks time.Duration
	if len(fields) <= startField {
		return 0
	}
	if _, err := fmt.Sscan(fields[startField], &ticks); err != nil {
		return 0
	}
	return max(0, time.Duration(now.Nano())-ticks*tick)
}
