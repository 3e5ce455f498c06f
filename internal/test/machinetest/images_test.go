package machinetest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/guide"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/wire/layout"
)

func TestImages(t *testing.T) {
	needMachines(t)
	for _, s := range []system{debian12, debian13} {
		t.Run("Debian"+s.version, func(t *testing.T) {
			t.Parallel()
			m := installCluster(t, s)[0]
			followGuide(t, "images.md", "Prepare the nodes", m)
			tree := runRedisFromGuide(m)
			m.expect(inRedis+"redis-cli set kills 0", "OK") // Redis keeps it in the volume

			// This profile allows nothing, so redis-cli would not even start if the profile applied inside the container.
			m.run("echo 'profile trap /**/redis-{cli,server,check-rdb} {}' | apparmor_parser --replace")

			m.writeFile("cache.yaml", tree+"    limits: {memory: 64MiB, required: true}\nupdate: {min_ready: 1s}\n")
			m.run("selfware-node apply cache.yaml --wait")
			checkContainer(m, "runc")
			m.expect(inRedis+"redis-cli incr kills", "1")

			// The node prefers crun from now on, but only runc can enter the container that runc has started.
			m.run("apt install -y crun")
			m.expect(inRedis+"redis-cli ping", "PONG")
			m.run("selfware-node restart cache/redis --wait")
			checkContainer(m, "crun")
			m.expect(inRedis+"redis-cli incr kills", "2")

			m.run("selfware-node delete cache --yes --wait")
			m.waitFor("nothing is left of the containers", fmt.Sprintf("! pgrep -u %d && ! ls /var/lib/selfware.store/containers | grep .", layout.FirstID))
			m.expect(`journalctl -q | sed -n '/apparmor="DENIED"/p'`, "")
		})
	}
}

// runRedisFromGuide runs the child cache/redis of the guide on images, and returns its tree file. The machine cannot
// reach a registry, so the image comes from a file.
func runRedisFromGuide(m *machine) (tree string) {
	m.t.Helper()
	m.upload(imagetest.Redis(m.t).Archive(m.t, "redis:7"), "redis.tar")
	tree = guide.Read(m.t, "images.md", "Run an image").File("cache.yaml")
	tree = strings.Replace(tree, "image: redis:7", "image: docker-archive:redis.tar", 1)
	m.writeFile("cache.yaml", tree)
	followGuide(m.t, "images.md", "Run an image", m)
	return tree
}

// inRedis begins a command line that runs in the container of cache/redis.
const inRedis = "selfware-node exec cache/redis -- "

// stateFiles has the file in which each runtime keeps the state of a container.
var stateFiles = map[string]string{"runc": "state.json", "crun": "status"}

// checkContainer checks the container of cache/redis, which this runtime must have started. It ends with a restart of
// the container after an OOM kill.
func checkContainer(m *machine, runtime string) {
	m.t.Helper()
	m.t.Log(m.run(runtime + " --version"))
	m.run("ls /run/selfware-*/containers/*/state/*/" + stateFiles[runtime])
	m.expect(fmt.Sprintf("grep '^%d:' /proc/key-users | wc -l", layout.FirstID), "0")

	// The port, from the machine and from the container.
	m.expect(`exec 3<>/dev/tcp/127.0.0.1/6379 && printf 'PING\r\n' >&3 && head -n 1 <&3`, "+PONG")
	m.expect(inRedis+"redis-cli -h redis ping", "PONG")
	m.expect(inRedis+"getent ahostsv4 n2 | awk 'NR == 1 { print $1 }'", "10.0.0.2") // from the machine's systemd-resolved
	m.expect("selfware-node exec -t cache/redis -- tty", "/dev/pts/0")

	m.run("selfware-node doctor >report && grep '^✔ images .*a container with a network has started' report || { cat report; false; }")

	const oomKills = "selfware-node events | grep 'out of memory: killed at its limit of 64MiB' | wc -l"
	before := m.run(oomKills)
	_, _ = m.try(nil, inRedis+"redis-cli eval 'return #string.rep(\"x\", 2e8)' 0") // the command is killed too
	m.waitFor("the container is killed at its memory limit", fmt.Sprintf("test $(%s) -gt %s", oomKills, before))
	m.waitFor("the container runs again", inRedis+"redis-cli -e ping")
}
