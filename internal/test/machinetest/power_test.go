package machinetest

import "testing"

func TestVolumeSurvivesAMoveAndAPowerCut(t *testing.T) {
	needMachines(t)
	machines := installCluster(t, debian12, debian13)
	n1, n2 := machines[0], machines[1]
	n1.writeFile("notes.yaml", "name: notes\nchildren:\n  - {id: writer, run: sleep 1d, volumes: [data]}\n")
	n1.run("selfware-node apply notes.yaml --wait --timeout 5m")
	const inChild = "selfware-node exec notes/writer -- sh -c "
	for _, node := range []string{"n1", "n2"} { // so that the volume crosses the link, wherever it was created
		n1.run("selfware-node volumes | grep 'notes/data *" + node + "' || selfware-node move notes/writer --to " + node)
		n1.run(inChild + "'hostname >>$VOLUME_DATA/log && sync $VOLUME_DATA/log $VOLUME_DATA'")
	}

	n2.cutPower()
	n2.powerOn()
	n2.waitForBoot()
	n1.waitFor("the child runs again", inChild+"true")
	n1.expect(inChild+"'hostname && cat $VOLUME_DATA/log'", "n2\nn1\nn2")
}
