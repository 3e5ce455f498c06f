package machines

import (
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"io"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/remote/ssh"
)

const (
	// reportTime is how long a script may take beyond Operator.Timeout, so that it can say what it was waiting for.
	reportTime = 20 * time.Second
	// queryTimeout limits each question that is repeated during a wait.
	queryTimeout = 2 * time.Minute
)

//go:embed scripts
var scripts embed.FS

// Remote reaches machines. Its methods are those of ssh.Host.
type Remote interface {
	Run(context.Context, ssh.Host, ssh.Command) (string, error)
	Resolve(context.Context, ssh.Host) []netip.Addr
	Disconnect(context.Context, ssh.Host)
}

// SSH is the Remote that runs the system's ssh.
type SSH struct{}

// Run implements Remote.
func (SSH) Run(ctx context.Context, h ssh.Host, c ssh.Command) (string, error) { return h.Run(ctx, c) }

// Resolve implements Remote.
func (SSH) Resolve(ctx context.Context, h ssh.Host) []netip.Addr { return h.Resolve(ctx) }

// Disconnect implements Remote.
func (SSH) Disconnect(ctx context.Context, h ssh.Host) { h.Disconnect(ctx) }

// Operator has what all operations need.
type Operator struct {
	Remote Remote
	Source Source
	Out    io.Writer
	// Confirm is called after the plan is printed. If it returns an error, nothing is changed.
	Confirm func() error
	// Timeout limits each step, and PollInterval is the pause between two questions during a wait.
	Timeout, PollInterval time.Duration

	printing sync.Mutex
}

func scriptText(name string) string {
	common, _ := scripts.ReadFile("scripts/common.sh") // both are embedded
	script, _ := scripts.ReadFile("scripts/" + name + ".sh")
	return string(common) + string(script)
}

func (o *Operator) runScript(ctx context.Context, host ssh.Host, name string, stdin io.Reader, args ...string) (string, error) {
	return o.Remote.Run(ctx, host, ssh.Command{Script: scriptText(name), Args: args, Root: true, Stdin: stdin, Timeout: o.Timeout + reportTime})
}

func (o *Operator) timeoutSeconds() string { return strconv.Itoa(max(1, int(o.Timeout.Seconds()))) }

// runNodeCommand runs selfware-node on a machine.
func (o *Operator) runNodeCommand(ctx context.Context, m *machine, args ...string) (string, error) {
	return o.runWithToken(ctx, m, "", args...)
}

func (o *Operator) runWithToken(ctx context.Context, m *machine, token string, args ...string) (string, error) {
	return o.runScript(ctx, m.host, "node", strings.NewReader(token+"\n"), append([]string{m.binary}, args...)...)
}

// decodeAnswer decodes the output of a command with --json. It ignores the command's error if the output is complete,
// because doctor and status also exit with code 1 to say that they have found a problem.
func decodeAnswer[T nodeAnswer](output string, commandErr error) (answer T, err error) {
	err = json.Unmarshal([]byte(output), &answer)
	switch {
	case err == nil:
		return answer, nil
	case commandErr != nil:
		return answer, commandErr
	}
	return answer, fmt.Errorf("cannot read the answer of a node: %w", err)
}

// waitUntil repeats check until it returns nil. Each error says what is still missing, and is printed if it lasts.
func (o *Operator) waitUntil(ctx context.Context, check func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	var missing error
	for printedAt := time.Now(); ; {
		attempt, cancelAttempt := context.WithTimeout(limited, queryTimeout)
		err := check(attempt)
		cancelAttempt()
		if err == nil {
			return nil
		}
		if missing == nil || limited.Err() == nil {
			missing = err
		}
		if !wait.Sleep(limited, o.PollInterval) {
			break
		}
		if time.Since(printedAt) > 10*o.PollInterval {
			o.printLine("  still waiting: " + missing.Error())
			printedAt = time.Now()
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return fmt.Errorf("gave up after %v (--timeout): %w", o.Timeout, missing)
}

func (o *Operator) printLine(text string) {
	o.printing.Lock()
	defer o.printing.Unlock()
	fmt.Fprintln(o.Out, textutil.BlankUnprintable(text))
}

func (o *Operator) printStep(m *machine, step string) { o.printLine(m.node.Name + ": " + step) }

func (o *Operator) printTable(rows [][]string) {
	w := tabwriter.NewWriter(o.Out, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		for i := range row {
			row[i] = textutil.BlankUnprintable(row[i])
		}
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	w.Flush()
}
