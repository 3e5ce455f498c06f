package mirrortest

import (
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// setUpByHand mounts a DRBD device at /run/by-hand on the home, without selfware. It has the same safety
// settings as a mirror, and connects through the same WireGuard interface.
func setUpByHand(home, standby *guest) {
	const create = `set -e; cd /run/disk; fallocate -l 192M image; fallocate -l 40M metadata; chattr +S image metadata
		image=$(losetup --direct-io=on --find --show image) metadata=$(losetup --direct-io=on --find --show metadata)
		drbdmeta --force 9 v08 $metadata flex-external create-md
		drbdsetup new-resource by-hand --on-no-data-accessible=io-error; drbdsetup new-minor by-hand 9 0
		drbdsetup attach 9 $image $metadata flexible --fencing=resource-and-stonith --on-io-error=detach
		drbdsetup connect by-hand ipv4:%s:7789 ipv4:%s:7789 --protocol=C --max-buffers=8000`
	const findAddress = `ip -4 -brief address show swmirror | grep -o '169[0-9.]*'`
	here, there := home.run(findAddress), standby.run(findAddress)
	home.run(fmt.Sprintf(create, here, there))
	standby.run(fmt.Sprintf(create, there, here))
	home.run(`set -e; drbdsetup wait-connect 9; drbdsetup new-current-uuid 9 --clear-bitmap; drbdsetup primary 9
		echo write through >/sys/block/drbd9/queue/write_cache
		mkfs.ext4 -q -b 4096 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0 /dev/drbd9
		mkdir /run/by-hand; mount -o barrier=0,noatime /dev/drbd9 /run/by-hand; chown postgres /run/by-hand`)
}

// BenchmarkCommits reports the commits per second of one client, which takes turns at three servers of PostgreSQL on the
// same guest. Their data is in a mirror, on DRBD that was set up by hand, and in a plain volume.
func BenchmarkCommits(b *testing.B) {
	c, names := newCluster(b), []string{"mirror", "by-hand", "plain"}
	home := c.guests[0]
	var children []string
	for i, name := range names {
		d := postgres
		d.name, d.script = name, fmt.Sprint(d.script, " -p ", d.port+i)
		d.script = strings.Replace(d.script, "$VOLUME_POSTGRES", []string{"$VOLUME_MIRROR", "/run/by-hand", "$VOLUME_PLAIN"}[i], 1)
		children = append(children, strings.Replace(d.child([]string{d.size, "", ""}[i]), "[n1, n2]", "[n1]", 1))
	}
	c.applyTree(children[0]) // first, because a node refuses a machine on which only another program uses DRBD
	setUpByHand(c.waitUntilProtected())
	c.applyTree(children...)
	runClient := func(i int, input string, argv ...string) (string, error) {
		cmd := exec.Command(argv[0], append(argv[1:], "-h", home.address(), "-p", fmt.Sprint(postgres.port+i), "-U", "postgres", "postgres")...)
		cmd.Stdin = strings.NewReader(input)
		output, err := cmd.CombinedOutput()
		return string(output), err
	}
	for i, name := range names {
		waitFor(b, name+" has a table", func() error {
			_, err := runClient(i, "create table numbers (n integer)", "psql", "-X", "-v", "ON_ERROR_STOP=1")
			return err
		})
	}
	sums := make([]float64, len(names))
	for b.Loop() {
		for i := range names {
			output, err := runClient(i, "insert into numbers values (1)", "pgbench", "--no-vacuum", "--time=2", "--file=-")
			match := regexp.MustCompile(`tps = ([\d.]+)`).FindStringSubmatch(output)
			if err != nil || match == nil {
				b.Fatalf("%v: %s", err, output)
			}
			rate, _ := strconv.ParseFloat(match[1], 64)
			sums[i] += rate
		}
	}
	b.ReportMetric(0, "ns/op")
	for i, name := range names {
		b.ReportMetric(sums[i]/float64(b.N), name+"-commits/s")
	}
}
