package machinetest

import "testing"

func TestVolumeSurvivesAMoveAndAPowerCut(t *testing.T) {
	needMachines(t)
	machines := installCluster(t, debian12, debian13)
	n1, n2 := machines[0], machines[1]
	runRedisFromGuide(n1)
	for _, node := range []string{"n1", "n2"} { // so that the volume crosses the link, wherever it was created
		n1.run("selfware-node volumes | grep 'cache/data *" + node + "' || selfware-node move cache/redis --to " + node)
		n1.expect(inRedis+"redis-cli config set appendfsync always", "OK")
		n1.expect(inRedis+"redis-cli set "+node+" synced", "OK")
	}

	n2.cutPower()
	n2.powerOn()
	n2.waitForBoot()
	n1.waitFor("Redis runs again", inRedis+"redis-cli -e ping")
	n1.expect(inRedis+"redis-cli mget n1 n2", "synced\nsynced")
	n2.expect("pgrep -c redis-server", "1")
}
