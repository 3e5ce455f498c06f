//go:build linux && !clientonly

package daemon

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/node"
)

func settingsFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "name", Usage: "`NAME` of the node (default: the host name)"},
		&cli.StringFlag{Name: "bind", Usage: "`IP` address to listen on (default: 127.0.0.1; for join, the address from which this machine reaches ADDR)"},
		&cli.StringFlag{Name: "advertise", Usage: "`ADDRESS` at which other nodes reach this node (default: --bind, or the address found at each start if that is 0.0.0.0 or ::)"},
		&cli.StringFlag{Name: "profile", Usage: "timeout `PROFILE`, the same on all nodes: patient (rented machines), lan (your own hardware), cloud, fast (an idle local network) or wan (several sites) (default: patient; for join, the cluster's profile)"},
		&cli.StringSliceFlag{Name: "label", Usage: "give the node the label `KEY=VALUE`, which a tree file can require with the key needs; may be repeated"},
		&cli.StringFlag{Name: "cpu", Usage: "CPU `CORES` that children can reserve, such as 4 or 1500m (default: all)"},
		&cli.StringFlag{Name: "memory", Usage: "memory in `BYTES` that children can reserve, such as 8GiB (default: all)"},
		&cli.IntFlag{Name: "port", Usage: "gossip `PORT`; the next three ports are the cluster port, the API port and the relay port", DefaultText: "7400"},
		&cli.StringFlag{Name: "store", Usage: "`DIR` for shipped files and volumes; children must be able to reach it (default: the data dir's path with .store added)"},
		apiNameFlag(),
		&cli.BoolFlag{Name: "no-run", Usage: "prepare the data dir, but do not run the node", DisableDefaultText: true},
		logLevelFlag(), logFormatFlag(), stopTimeoutFlag(),
	}
}

func nodeOptionsFromFlags(c *cli.Context) (node.Options, error) {
	o := node.Options{
		Name: c.String("name"), Bind: c.String("bind"), Advertise: c.String("advertise"),
		Profile: c.String("profile"), Port: c.Int("port"), Store: c.String("store"),
	}
	var err error
	if o.Labels, err = flags.ParseLabels(c); err != nil {
		return o, err
	}
	if o.CPU, err = parseCPU(c.String("cpu")); err != nil {
		return o, err
	}
	o.Memory, err = parseMemory(c.String("memory"))
	return o, err
}

// parseNodeFlags validates the flags of init and join, and returns the data dir and the node's settings.
func parseNodeFlags(c *cli.Context) (dir string, o node.Options, err error) {
	if dir, err = datadir.Find(c); err != nil {
		return dir, o, err
	}
	if _, err = loggerFromFlags(c); err != nil {
		return dir, o, err
	}
	if _, err = stopTimeout(c); err != nil {
		return dir, o, err
	}
	o, err = nodeOptionsFromFlags(c)
	return dir, o, cmp.Or(err, checkAPINames(c))
}

// reportAlreadyPrepared prints that a data dir was already prepared, and reports whether the node's
// address has changed.
func reportAlreadyPrepared(c *cli.Context, dir string, before, after node.Settings) (addressChanged bool) {
	fmt.Fprintf(c.App.Writer, "%s is prepared already: node %s of cluster %s.\n", dir, after.Name, after.ClusterID)
	if after.Store != before.Store {
		fmt.Fprintf(c.App.Writer, "Its store is now %s.\n", after.Store)
	}
	addressChanged = after.Bind != before.Bind || after.Advertise != before.Advertise || after.Port != before.Port
	if addressChanged {
		fmt.Fprintf(c.App.Writer, "Its address has changed to %s.\n", joinAddress(c.Context, after))
	}
	return addressChanged
}

func (l launcher) runNodeUnlessNoRun(c *cli.Context, dir string) error {
	if err := saveAPINames(c); err != nil {
		return err
	}
	if c.Bool("no-run") {
		_, enable := datadir.StartCommands("/", dir)
		fmt.Fprintf(c.App.Writer, "Run it with:\n  %s\n", enable)
		return nil
	}
	execRunCommand(c, dir)
	return l.runInForeground(c)
}

// joinAddress is the address through which others join the cluster: this node's cluster port.
func joinAddress(ctx context.Context, s node.Settings) string {
	host := cmp.Or(s.Advertise, s.Bind)
	if ip := net.ParseIP(host); ip == nil || !ip.IsUnspecified() {
		return net.JoinHostPort(host, strconv.Itoa(s.Port+1))
	}
	// Prefer the host name, which stays the same when the address changes, as in containers. But on many
	// machines the host name resolves to 127.0.1.1.
	name, _ := os.Hostname()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	ips, _ := net.DefaultResolver.LookupIP(ctx, "ip", name)
	found, err := s.Address()
	if err != nil || len(ips) > 0 && !slices.ContainsFunc(ips, net.IP.IsLoopback) {
		return net.JoinHostPort(name, strconv.Itoa(s.Port+1))
	}
	return found
}

// execRunCommand replaces this process, which has prepared a data dir, with `selfware-node run`. The
// present arguments and environment may contain the join token, and others can read them for as long as
// the process lives. It returns only if the exec fails.
func execRunCommand(c *cli.Context, dir string) {
	binary, err := os.Executable()
	if err != nil {
		return
	}
	args := []string{os.Args[0], "run", "--data", dir}
	for _, f := range RunCommand(nil).Flags {
		if name := f.Names()[0]; name != "data" && name != "api-name" && c.IsSet(name) { // API names are already stored in the data dir
			args = append(args, "--"+name+"="+c.String(name))
		}
	}
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, flags.EnvToken+"=") })
	_ = syscall.Exec(binary, args, env)
}

func apiNameFlag() cli.Flag {
	return &cli.StringSliceFlag{Name: "api-name", Usage: "additional host `NAME` that browsers and other clients may use for this node; it is saved in the data dir; may be repeated"}
}

func checkAPINames(c *cli.Context) error {
	for _, name := range c.StringSlice("api-name") {
		if err := node.CheckAPIName(name); err != nil {
			return exit.Usagef("%v", err)
		}
	}
	return nil
}

// saveAPINames writes the values of --api-name into the prepared data dir.
func saveAPINames(c *cli.Context) error {
	if err := checkAPINames(c); err != nil || !c.IsSet("api-name") {
		return err
	}
	dir, err := datadir.Find(c)
	if err != nil {
		return err
	}
	return node.AddAPINames(dir, c.StringSlice("api-name")...)
}

// parseCPU converts cores ("4", "0.5", "1500m") to thousandths of a core. It returns 0 for "".
func parseCPU(s string) (int64, error) {
	if s == "" {
		return 0, nil
	}
	digits, milli := strings.CutSuffix(s, "m")
	v, err := strconv.ParseFloat(digits, 64)
	if !milli {
		v *= 1000
	}
	if err != nil || !(v >= 1) || v > 1e9 {
		return 0, exit.Usagef("cannot use --cpu %q: write a number of cores, such as 4, 0.5 or 500m", s)
	}
	return int64(math.Round(v)), nil
}

var memoryUnits = []struct {
	suffix string
	bytes  float64
}{
	{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40},
	{"Ki", 1 << 10}, {"Mi", 1 << 20}, {"Gi", 1 << 30}, {"Ti", 1 << 40},
	{"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12},
	{"K", 1e3}, {"M", 1e6}, {"G", 1e9}, {"T", 1e12}, {"B", 1},
}

// parseMemory converts a size ("8GiB", "512M", "1000000") to bytes. It returns 0 for "".
func parseMemory(s string) (int64, error) {
	if s == "" {
		return 0, nil
	}
	digits, unit := s, 1.0
	for _, u := range memoryUnits {
		if d, ok := strings.CutSuffix(s, u.suffix); ok {
			digits, unit = strings.TrimSpace(d), u.bytes
			break
		}
	}
	v, err := strconv.ParseFloat(digits, 64)
	v *= unit
	if err != nil || !(v >= 1) || v > 1<<60 {
		return 0, exit.Usagef("cannot use --memory %q: write a size, such as 8GiB or 512MiB", s)
	}
	return int64(v), nil
}
