package node

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// systemctlTimeout limits the call of systemctl.
const systemctlTimeout = 2 * time.Second

// StopTimeOf returns how long children may take to stop, if the node is killed when the duration all has
// passed.
func StopTimeOf(all time.Duration) time.Duration {
	return all - min(all/5, 2*time.Second) // the rest is for telling the other nodes
}

// childStopTimeout returns how long children may take to exit when the node stops, whatever their grace
// period.
func (n *Node) childStopTimeout() time.Duration {
	if n.keeper == nil {
		return wire.Forever // an embedded node
	}
	return cmp.Or(n.keeper.StopTime(), time.Duration(n.systemdStopTime.Load()), wire.UsualStop)
}

// refreshStopTime asks systemd how long this service may take to stop, if the keeper does not know. That
// is the case with a unit that lacks Type=notify, and so has no NOTIFY_SOCKET through which a node could
// ask for more time.
func (n *Node) refreshStopTime(ctx context.Context) {
	if n.keeper == nil || n.keeper.StopTime() != 0 {
		return
	}
	cgroups, err := os.ReadFile("/proc/self/cgroup")
	unit, ofUser := serviceFromCgroups(string(cgroups))
	if err != nil || unit == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, systemctlTimeout)
	defer cancel()
	all, err := queryStopTimeout(ctx, unit, ofUser, os.Getppid())
	if err != nil {
		n.log.Debug("cannot ask systemd how long this node may take to stop", "unit", unit, "err", err)
		return
	}
	n.systemdStopTime.Store(int64(StopTimeOf(all)))
	n.keeper.SetStopTime(StopTimeOf(all))
}

// serviceFromCgroups returns the systemd service of a process, given the content of its
// /proc/PID/cgroup, and whether it is a user service. The unit is empty for a login session, a container
// or a desktop app.
func serviceFromCgroups(cgroups string) (unit string, ofUser bool) {
	for line := range strings.Lines(cgroups) {
		_, where, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, where, _ := strings.Cut(where, ":")
		if controllers != "" && controllers != "name=systemd" {
			continue
		}
		for ; path.Ext(where) != ".service"; where = path.Dir(where) {
			if len(where) < 2 || path.Ext(where) == ".scope" {
				break
			}
		}
		if path.Ext(where) == ".service" {
			return path.Base(where), strings.Contains(where, "/user@")
		}
	}
	return "", false
}

// queryStopTimeout returns the TimeoutStopSec of a unit. It fails unless pid is the unit's main process.
func queryStopTimeout(ctx context.Context, unit string, ofUser bool, pid int) (time.Duration, error) {
	args := []string{"show", "--property=MainPID,TimeoutStopUSec", "--", unit}
	if ofUser {
		args = append([]string{"--user"}, args...)
	}
	cmd := exec.CommandContext(ctx, "systemctl", args...)
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	if err != nil {
		return 0, err
	}
	said := make(map[string]string)
	for line := range strings.Lines(string(out)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		said[name] = value
	}
	if said["MainPID"] != strconv.Itoa(pid) {
		return 0, fmt.Errorf("its main process is %s, and not %d", said["MainPID"], pid)
	}
	return parseTimeSpan(said["TimeoutStopUSec"])
}

// timeSpanUnits are the units in which systemctl prints a duration.
var timeSpanUnits = map[string]time.Duration{
	"y": 31557600 * time.Second, "month": 2629800 * time.Second, "w": 7 * 24 * time.Hour, "d": 24 * time.Hour,
	"h": time.Hour, "min": time.Minute, "s": time.Second, "ms": time.Millisecond, "us": time.Microsecond,
}

// parseTimeSpan parses a duration as systemctl prints it, such as "1min 30s" or "infinity".
func parseTimeSpan(text string) (sum time.Duration, err error) {
	if text == "infinity" {
		return wire.Forever, nil
	}
	for word := range strings.FieldsSeq(text) {
		name := strings.TrimLeft(word, "0123456789.")
		n, err := strconv.ParseFloat(strings.TrimSuffix(word, name), 64)
		if err != nil || timeSpanUnits[name] == 0 {
			return 0, fmt.Errorf("cannot read the time %q", text)
		}
		sum += time.Duration(n * float64(timeSpanUnits[name]))
	}
	if sum == 0 {
		return 0, fmt.Errorf("cannot read the time %q", text)
	}
	return sum, nil
}
