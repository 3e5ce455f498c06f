package daemontest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/selfware/selfware/internal/test/need"
)

// dockerHost is the address of the machine that runs Docker, on the network of a site.
const dockerHost = "192.0.2.100"

// startDocker adds a machine with an empty Docker to the site, until the test ends. Docker changes only the firewall of
// that machine, which has no route out of the site. Its socket is at the usual path in the test's own /run, so the
// operator's commands find it.
func (a *app) startDocker() { a.startDockerWith("{}") }

// startDockerWith is like startDocker, with the text of a daemon.json.
func (a *app) startDockerWith(config string) {
	t := a.T
	need.Program(t, "dockerd", "docker", "docker-compose", "tini")
	log, err := os.Create(filepath.Join(a.logs, "dockerd.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	a.addToNetwork("docker", dockerHost)
	home := t.TempDir()
	a.sh(fmt.Sprintf("echo '%s' > %q/daemon.json", config, home))
	// Its own process namespace makes sure that no container outlives the daemon.
	daemon := exec.Command("nsenter", "--net=/run/netns/docker", "unshare", "--pid", "--mount-proc", "--kill-child", "tini", "--",
		"dockerd", "--config-file", home+"/daemon.json", "--data-root", home+"/data", "--pidfile", home+"/pid")
	daemon.Stdout, daemon.Stderr = log, log
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		// On SIGTERM, Docker stops its containers and removes their cgroups. The signal goes to tini, the child of unshare.
		if out, err := a.try(fmt.Sprintf("kill $(ps -o pid= --ppid %d)", daemon.Process.Pid)); err != nil {
			t.Errorf("cannot stop Docker: %v\n%s", err, out)
			daemon.Process.Kill()
		}
		daemon.Wait()
		a.sh("ip link delete docker; ip netns delete docker")
	})
	a.expect("docker info", "Server Version")
}
