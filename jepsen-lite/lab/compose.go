package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/jepsen-lite/clock"
)

// imageBuildTimeout limits the build of the image, which happens only if it is missing.
const imageBuildTimeout = 15 * time.Minute

// composeLab is a lab of containers. It uses the project's docker-compose.yml, with an override that
// puts the data dirs on the lab's own disks.
type composeLab struct {
	cfg     Config
	can     Caps
	name    string // of the project
	docker  *dockerClient
	project *composeProject
	dir     *labDir
	net     *iptablesNetwork
	nodes   []*composeNode
	closed  bool
}

// numComposeNodes is the number of services in docker-compose.yml.
const numComposeNodes = 3

func newComposeLab(cfg Config) (Lab, error) {
	if cfg.Nodes != numComposeNodes {
		return nil, newUnableError("docker-compose.yml has %d nodes, and %d are asked for", numComposeNodes, cfg.Nodes)
	}
	if cfg.Project != "" {
		return nil, newUnableError("a project that runs already keeps its data in volumes of its own, which a test would have to replace; leave --project out, and the lab makes one of its own")
	}
	if os.Getuid() != 0 {
		return nil, newUnableError("entering the network of containers needs root")
	}
	l := &composeLab{
		cfg: cfg, name: fmt.Sprintf("selfware-lab-%d", os.Getpid()),
		can: CanKill | CanPause | CanFreeze | CanDiskFull,
	}
	var err error
	if l.docker, err = newDockerClient(); err != nil {
		return nil, err
	}
	if canTrace() {
		l.can |= CanDiskError
	}
	if _, err := exec.LookPath("iptables"); err == nil {
		l.can |= CanCut
		l.net = newIptablesNetwork(l)
	}
	if cfg.Clocks {
		l.can |= CanClock
	}
	if cfg.PowerCuts {
		l.can |= CanPowerCut
	}
	if l.dir, err = newLabDir(true); err != nil {
		return nil, err
	}
	return l, nil
}

// Can implements Lab.
func (l *composeLab) Can() Caps { return l.can }

// Witness implements Lab.
func (l *composeLab) Witness() Place { return Place{l.dir.witnessDir(), "/run/jepsen-lite"} }

// Machines implements Lab. It returns nil, because Docker assigns the addresses.
func (l *composeLab) Machines() Machines { return nil }

// Network implements Lab.
func (l *composeLab) Network() Network {
	if l.net == nil {
		return nil
	}
	return l.net
}

// Nodes implements Lab.
func (l *composeLab) Nodes() []Node {
	all := make([]Node, len(l.nodes))
	for i, n := range l.nodes {
		all[i] = n
	}
	return all
}

// Start implements Lab.
func (l *composeLab) Start(ctx context.Context) error {
	root, err := Module()
	if err != nil {
		return err
	}
	for i := range numComposeNodes {
		if err := l.prepareNode("node" + strconv.Itoa(i+1)); err != nil {
			return err
		}
	}
	override := filepath.Join(l.dir.path, "override.yml")
	if err := l.writeOverride(ctx, override); err != nil {
		return err
	}
	if l.project, err = newComposeProject(l.name, root, filepath.Join(root, "docker-compose.yml"), override); err != nil {
		return err
	}
	if err := l.startContainers(ctx); err != nil {
		return err
	}
	for _, n := range l.nodes {
		id, err := l.project.runCompose(ctx, startLimit, "ps", "-q", n.name)
		if err != nil {
			return err
		}
		n.id, n.boot = strings.TrimSpace(id), 1
	}
	return Settle(ctx, l, startLimit)
}

// startContainers starts the containers, and first builds their image if it is missing.
func (l *composeLab) startContainers(ctx context.Context) error {
	for i := range numComposeNodes {
		port, err := freePort()
		if err != nil {
			return err
		}
		l.project.env = append(l.project.env, fmt.Sprintf("API_PORT%d=%d", i+1, port))
	}
	if exec.CommandContext(ctx, "docker", "image", "inspect", l.imageName()).Run() != nil {
		if _, err := l.project.runCompose(ctx, imageBuildTimeout, "build", "node1"); err != nil {
			return fmt.Errorf("cannot build the image (scripts/build-base-images.sh makes its base where no registry can be reached): %w", err)
		}
	}
	if _, err := l.project.runCompose(ctx, startLimit, "up", "-d"); err != nil {
		return fmt.Errorf("cannot start the containers: %w", err)
	}
	return nil
}

// imageName returns the image that docker-compose.yml uses.
func (l *composeLab) imageName() string {
	if name := os.Getenv("SELFWARE_IMAGE"); name != "" {
		return name
	}
	return "selfware-node"
}

func freePort() (int, error) {
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, fmt.Errorf("cannot find a free port: %w", err)
	}
	defer lis.Close()
	return lis.Addr().(*net.TCPAddr).Port, nil
}

func (l *composeLab) prepareNode(name string) (err error) {
	n := &composeNode{lab: l, name: name, log: filepath.Join(l.cfg.Dir, name+".log")}
	n.http = newSocketClient(n)
	if n.disk, err = l.dir.makeDisk(name, l.cfg); err != nil {
		return err
	}
	if err := os.MkdirAll(n.DataDir(), 0o755); err != nil {
		return fmt.Errorf("cannot make a data dir: %w", err)
	}
	if l.cfg.Clocks {
		n.clock, err = openClock(filepath.Join(l.dir.path, name+".clock"))
	}
	l.nodes = append(l.nodes, n)
	return err
}

// writeOverride writes the override file for docker-compose.yml. It mounts the data dirs and the witness
// folder, and also the binary and the clock's page if they are configured.
func (l *composeLab) writeOverride(ctx context.Context, file string) error {
	binary := l.cfg.Binary
	if l.cfg.Clocks {
		binary = filepath.Join(l.dir.path, "selfware-node")
		if err := BuildClocks(ctx, binary, l.cfg.Tags); err != nil {
			return err
		}
	}
	var out bytes.Buffer
	fmt.Fprintln(&out, "services:")
	for i, n := range l.nodes {
		fmt.Fprintf(&out, "  %s:\n    image: %q\n    volumes:\n", n.name, l.imageName())
		bind := func(here, there string) { fmt.Fprintf(&out, "      - %q\n", here+":"+there) }
		bind(n.DataDir(), "/var/lib/selfware")
		place := l.Witness()
		bind(place.Here, place.There)
		if binary != "" {
			path, err := filepath.Abs(binary)
			if err != nil {
				return fmt.Errorf("cannot find %s: %w", binary, err)
			}
			bind(path, "/usr/local/bin/selfware-node:ro")
		}
		if n.clock != nil {
			bind(n.clock.path, clock.DefaultPage)
		}
		if l.cfg.Profile != "" && l.cfg.Profile != "lan" {
			fmt.Fprintf(&out, "    command: %s\n", formatComposeCommand(i, n.name, l.cfg.Profile))
		}
	}
	if err := os.WriteFile(file, out.Bytes(), 0o644); err != nil {
		return fmt.Errorf("cannot write the override of docker-compose.yml: %w", err)
	}
	return nil
}

// formatComposeCommand returns the command of the node with the given index in docker-compose.yml, with
// a profile added.
func formatComposeCommand(index int, name, profile string) string {
	first := "init"
	if index > 0 {
		first = "join, node1"
	}
	return fmt.Sprintf("[%s, --name, %s, --bind, 0.0.0.0, --token-file, /run/selfware/token, --profile, %s]", first, name, profile)
}

// Join implements Lab.
func (l *composeLab) Join(context.Context) (Node, error) {
	return nil, newUnableError("docker-compose.yml has %d nodes and no more", numComposeNodes)
}

// Leave implements Lab.
func (l *composeLab) Leave(context.Context, Node) error {
	return newUnableError("docker-compose.yml has %d nodes and no less", numComposeNodes)
}

// Upgrade implements Lab.
func (l *composeLab) Upgrade(context.Context, Node) error {
	return newUnableError("the binary of a container is its image's")
}

// PowerCut implements Lab.
func (l *composeLab) PowerCut(_ context.Context, nodes ...Node) (Lost, error) {
	if !l.can.Has(CanPowerCut) {
		return Lost{}, newUnableError("disks are no images of their own: Config.PowerCuts")
	}
	disks := make([]*disk, len(nodes))
	for i, n := range nodes {
		disks[i] = n.(*composeNode).disk
	}
	return cutPowerOfNodes(nodes, disks)
}

// Close implements Lab.
func (l *composeLab) Close() error {
	if l.closed {
		return nil
	}
	l.closed = true
	var errs []error
	for _, n := range l.nodes {
		n.http.CloseIdleConnections()
		if n.id != "" {
			errs = append(errs, n.saveLog())
		}
		if n.clock != nil {
			errs = append(errs, n.clock.page.Close())
		}
	}
	if l.project != nil {
		_, err := l.project.runCompose(context.Background(), 2*time.Minute, "down", "-v", "--remove-orphans", "-t", "1")
		errs = append(errs, err)
	}
	return errors.Join(append(errs, l.dir.remove())...)
}
