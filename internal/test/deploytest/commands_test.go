package deploytest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

const (
	// commandLimit ends a command that hangs.
	commandLimit = 5 * time.Minute
	// consolePatience is how long a command may take before the team closes an open console.
	consolePatience = 30 * time.Second
	// adviceToUseNewCommand is in the refusal of a risk, which the command of version 0.9 cannot confirm.
	adviceToUseNewCommand = "give --yes to the command of version 0.10"
)

// hostMountWarning is about the test's own mount, and would only fill the story.
var hostMountWarning = regexp.MustCompile(`.*warning: Put \S+ on every node.*\n`)

// command is a run of selfware-node. output and succeeded are set when done is closed.
type command struct {
	args      []string
	done      chan struct{}
	output    string
	succeeded bool
}

func (c *command) hasExited() bool {
	select {
	case <-c.done:
		return true
	default:
		return false
	}
}

func (c *command) String() string {
	return fmt.Sprintf("`%s` (succeeded: %v) printed:\n%s", strings.Join(c.args, " "), c.succeeded, c.output)
}

func (tm *team) prepareCommand(ctx context.Context, program string, args ...string) *exec.Cmd {
	if !slices.Contains(args, "--data") {
		args = append([]string{"--data", tm.cluster.RunningNodes()[0].Dir}, args...)
	}
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = tm.checkout.dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + tm.home, lab.ShortWait}
	return cmd
}

func (tm *team) startCommand(args ...string) *command {
	args, watch := tm.replaceWait(args)
	ctx, cancel := context.WithTimeout(tm.ctx, commandLimit)
	c, cmd := &command{args: args, done: make(chan struct{})}, tm.prepareCommand(ctx, tm.program, tm.omitNewFlags(args)...)
	withNewCommand := tm.prepareCommand(ctx, tm.binary, args...)
	mayRepeat := tm.program == tm.previous && slices.Contains(args, "--yes")
	tm.Print("$ ", tm.program, " ", strings.Join(args, " "))
	tm.background.Go(func() {
		defer close(c.done)
		defer cancel()
		output, err := cmd.CombinedOutput()
		if err != nil && mayRepeat && strings.Contains(string(output), adviceToUseNewCommand) {
			tm.Print("the team follows the advice to use the new command:\n", string(output))
			output, err = withNewCommand.CombinedOutput()
		}
		c.output, c.succeeded = hostMountWarning.ReplaceAllString(string(output), ""), err == nil
		if watch != nil && c.succeeded {
			c.succeeded = tm.watchChange(ctx, watch)
		}
		tm.Print(c)
	})
	return c
}

// omitNewFlags leaves out --yes where the team types a command of version 0.9 that does not know it.
func (tm *team) omitNewFlags(args []string) []string {
	if tm.program != tm.previous || !slices.Contains([]string{"rollout", "scale", "move"}, args[0]) {
		return args
	}
	return slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return arg == "--yes" })
}

// waitForExit waits for a command. A command may wait for a console, but only while the site serves.
func (tm *team) waitForExit(c *command) *command {
	if tm.console != nil {
		tm.waitWhileServing(consolePatience, c)
		if !c.hasExited() {
			tm.closeConsole()
		}
	}
	<-c.done
	return c
}

// waitWhileServing lets some time pass, and then waits for a page, unless the site may be down. It returns earlier
// if the command exits.
func (tm *team) waitWhileServing(atLeast time.Duration, c *command) {
	end := time.Now().Add(atLeast)
	tm.waitUntil(commandLimit, func() bool {
		isExcused := tm.visitors.expectation() == mayBeDown && time.Now().After(end)
		return c.hasExited() || isExcused || tm.visitors.wereServedAfter(end)
	})
}

func (tm *team) runCommand(args ...string) *command { return tm.waitForExit(tm.startCommand(args...)) }

// mustRun runs a command that has no reason to fail, other than an open console.
func (tm *team) mustRun(args ...string) *command {
	hadConsole := tm.console != nil
	c := tm.runCommand(args...)
	if !c.succeeded && hadConsole && strings.Contains(c.output, "exec") {
		tm.closeConsole()
		c = tm.runCommand(args...)
	}
	tm.require(commandWorks, c.succeeded, c.String())
	return c
}

// fetchTree returns the status of production, which is empty before the first deploy.
func (tm *team) fetchTree() apitype.TreeStatus {
	for _, tree := range tm.cluster.Status().Trees {
		if tree.Name == "shop" {
			return tree
		}
	}
	return apitype.TreeStatus{}
}

// listInstances returns the workers of a service.
func listInstances(tree apitype.TreeStatus, service string) []apitype.ChildStatus {
	return slices.DeleteFunc(slices.Clone(tree.Children), func(child apitype.ChildStatus) bool {
		return child.Supervisor || child.Job != nil || !strings.HasPrefix(child.Path+"/", "shop/"+service+"/")
	})
}

// findNode returns the name of a node that runs a service.
func (tm *team) findNode(service string) string {
	for _, child := range listInstances(tm.fetchTree(), service) {
		if child.Node != "" {
			return child.Node
		}
	}
	tm.require(commandWorks, false, "status shows no node for "+service)
	return tm.cluster.Nodes[0].Name
}

// listVolumes returns the volumes that a service uses.
func (tm *team) listVolumes(service string) (names []string) {
	for line := range strings.Lines(tm.mustRun("volumes").output) {
		name, rest, _ := strings.Cut(line, " ")
		if strings.HasPrefix(name, "shop/") && strings.Contains(rest, " shop/"+service) {
			names = append(names, name)
		}
	}
	return names
}
