package problems

import (
	"fmt"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	// fullDisk is the share in use above which a disk counts as full, rather than nearly full.
	fullDisk = 0.99
	// maxFullDisks and maxConsumers limit what is read of a report, which may come from a worker node.
	maxFullDisks = 2
	maxConsumers = 10
	// remediedConsumers is how many of the largest consumers of a disk get remedies.
	remediedConsumers = 3
)

// checkDisks reports the full disks of a node, and the containers that have started on a full disk.
func (s *survey) checkDisks(n *fsm.Node) {
	r := s.r.Nodes[n.ID].Disks
	for _, disk := range r.Full[:min(len(r.Full), maxFullDisks)] {
		s.reportFullDisk(n, disk)
	}
	for _, layer := range r.MemoryLayers {
		if naming.IsVisible(s.r.Tree, layer.Path) && s.v.Where()[layer.Path] == n.ID {
			s.reportMemoryLayer(n, layer)
		}
	}
}

// reportFullDisk reports a disk with what has filled it. The disk of the data dir shares the finding about the node's
// health, which follows a few seconds later.
func (s *survey) reportFullDisk(n *fsm.Node, disk diskreport.Disk) {
	severity, state := view.Watch, "is nearly full"
	if disk.Share() > fullDisk {
		severity, state = view.Act, "is full"
	}
	subject, id, headline := n.ID, n.Name, "the disk of "+n.Name+" "+state
	if disk.StoreOnly {
		subject, id, headline = n.ID+":store", n.Name+":store", "the disk of the store of "+n.Name+" "+state
	}
	f := s.byKey[findingKey{view.NodeDegraded, subject}]
	if f != nil {
		headline = f.Headline + "; its disk " + state
	} else {
		f = s.addFinding(view.NodeDegraded, subject, severity, 0, func(f *finding) { f.ID, f.Node = string(view.NodeDegraded)+":"+id, n.ID })
	}
	if isReasonOfDiskCheck(f.Cause) { // the health check has older figures, and names no consumer
		f.Cause = ""
	}
	disk.Consumers = diskreport.HideOtherTrees(disk.Consumers[:min(len(disk.Consumers), maxConsumers)], s.r.Tree)
	f.isShortOfRoom = true
	f.raiseSeverity(severity)
	f.Headline, f.Cause = headline, textutil.JoinClauses(describeDisk(disk), f.Cause)
	var remedies []view.Remedy
	for i, c := range disk.Consumers {
		if i < remediedConsumers || c.Amount > disk.Consumers[remediedConsumers-1].Amount { // what was not counted always comes last
			remedies = append(remedies, s.remediesForConsumer(n, disk, c)...)
		}
	}
	f.Remedies = append(remedies, f.Remedies...)
	if len(f.Remedies) == 0 {
		f.addRemedies(checkMachineRemedy(n.Name))
	}
}

func describeDisk(disk diskreport.Disk) string {
	format, size := textutil.Bytes, textutil.Bytes(disk.Size)+" is"
	if disk.OfInodes {
		format = func(n int64) string { return textutil.LargeCount(int(n), "file", "files") }
		size = textutil.Number(int(disk.Size)) + " inodes are"
	}
	text := fmt.Sprintf("disk %s: %.1f%% of %s in use", disk.Dir, 100*disk.Share(), size)
	if len(disk.Consumers) == 0 {
		return text
	}
	return text + ", by " + diskreport.Describe(disk.Consumers, format)
}

// remediesForConsumer returns the ways to free the space of a consumer, if there are any.
func (s *survey) remediesForConsumer(n *fsm.Node, disk diskreport.Disk, c diskreport.Consumer) []view.Remedy {
	onNode := func(text, command string) []view.Remedy {
		return []view.Remedy{{Text: text + ": run this on " + n.Name, Command: command}}
	}
	treeExists := s.v.Tree(tree.TreeName(c.Name)) != nil
	switch {
	case c.Kind == diskreport.Container && s.v.Where()[c.Name] == n.ID:
		return []view.Remedy{actionRemedy("Restart "+c.Name+", which deletes all that it has written outside its volumes", "restart", c.Name)}
	case c.Kind == diskreport.Volume:
		return s.remediesForLargeVolume(n, c.Name)
	case c.Kind == diskreport.Incoming:
		return []view.Remedy{commandRemedy("See the transfer of "+c.Name, "volumes")}
	case c.Kind == diskreport.Backup:
		return []view.Remedy{commandRemedy("See the backups of "+c.Name, "volumes backups", c.Name)}
	case c.Kind == diskreport.Retired:
		return onNode("If you do not need the retired copy of "+c.Name+", delete it", "rm -r "+cmdline.Quote(c.Folder))
	case c.Kind == diskreport.Logs:
		folder := cmdline.Quote(c.Folder) // the node has the newest files open, so removing them would free nothing
		remedies := onNode("Delete the logs of "+c.Name, "rm -f "+folder+"/*.gz; truncate -c -s 0 "+folder+"/*.log")
		if treeExists {
			remedies = append(remedies, editTreeRemedy("Lower log.max_size or log.keep", tree.TreeName(c.Name)))
		}
		return remedies
	case c.Kind == diskreport.Files && treeExists:
		return []view.Remedy{commandRemedy("See the revisions of "+c.Name+", whose files and images are kept", "rollout history", c.Name)}
	case c.Kind == diskreport.Other && disk.OfInodes:
		return onNode("Find the folders with the most files", "du -x --inodes -d 3 "+cmdline.Quote(disk.MountPoint)+" | sort -n | tail")
	case c.Kind == diskreport.Other:
		return onNode("Find the largest files and folders", "du -xah -d 3 "+cmdline.Quote(disk.MountPoint)+" | sort -h | tail")
	}
	return nil
}

// isReasonOfDiskCheck reports whether a node's health is about its disk. The state stores only the node's text, which
// begins with the name of the check.
func isReasonOfDiskCheck(reason string) bool { return strings.HasPrefix(reason, "disk ") }

func (s *survey) remediesForLargeVolume(n *fsm.Node, name string) []view.Remedy {
	volume := s.volumes.Find(name)
	user := volume.MainUser()
	switch {
	case volume.Home != n.ID:
		return []view.Remedy{commandRemedy("See whether the cluster still needs this copy of "+name, "volumes")}
	case user == "":
		return []view.Remedy{commandRemedy("No child uses "+name+": delete its data", "volumes remove", name)}
	case s.Nodes > 1 && !volume.PerNode:
		return []view.Remedy{actionRemedy("Move "+user+" with its volume to another node", "move", user)}
	}
	return []view.Remedy{commandRemedy("Make "+user+" delete data, or enlarge the disk; see the folder of "+name, "volumes")}
}

// reportMemoryLayer reports a container whose files are in memory. It is a warning when little of that memory is left.
func (s *survey) reportMemoryLayer(n *fsm.Node, layer diskreport.MemoryLayer) {
	severity := view.Note
	if 100*layer.Share() >= nearLimit {
		severity = view.Watch
	}
	s.addFinding(view.FilesInMemory, layer.Path, severity, 0, func(f *finding) {
		f.Path, f.Node = layer.Path, n.ID
		f.Headline = layer.Path + " can write only " + textutil.Bytes(layer.Size) + " outside its volumes"
		f.Cause = "the store of " + n.Name + " had no room when it started, so those files are in memory; it has written " + textutil.Bytes(layer.Used)
		f.addRemedies(actionRemedy("Once the store has room, restart "+layer.Path, "restart", layer.Path))
	})
}
