package keeper

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/container/netmap"
	"github.com/selfware/selfware/internal/container/uplink"
)

// Versions before 0.4 have no router. They cannot reach its containers, and would never undo its changes to the machine. So
// both must be gone before such a binary runs. The agent normally stops the containers and removes the router, while it
// still renews the lease. The keeper does it in a rollback, and whenever the agent has not.

const (
	// routerVersion is the first state version of the binaries that have a router.
	routerVersion = 4
	// containerStopTime is how long the containers may take to exit. routerRemovalTime includes it.
	containerStopTime = 10 * time.Second
	routerRemovalTime = containerStopTime + 3*time.Second
	// previewVerb begins the request of ListRestartsByUpgrade, and its answer.
	previewVerb = "restarts"
)

// ListRestartsByUpgrade returns the sorted paths of the children that Upgrade would restart, and changes nothing. The list
// is empty if the keeper cannot be asked, in which case Upgrade reports why, or if the keeper has no router.
func ListRestartsByUpgrade(dir, binary string) (paths []string) {
	answer, _ := sendUpgradeRequest(dir, previewVerb, binary)
	if list, isAnswer := strings.CutPrefix(answer, previewVerb+" "); isAnswer && json.Unmarshal([]byte(list), &paths) == nil {
		return paths
	}
	return nil
}

// answerPreview answers the request of ListRestartsByUpgrade. Any thread may call it.
func (k *Keeper) answerPreview(r *upgradeRequest) {
	defer r.conn.Close()
	k.procs.lock()
	_, paths := k.procs.findContainersToEnd(r.version)
	k.procs.mu.Unlock()
	list, _ := json.Marshal(paths) // plain data
	r.conn.SetWriteDeadline(time.Now().Add(time.Second))
	fmt.Fprintf(r.conn, "%s %s\n", previewVerb, list)
}

// losesRouter reports whether the node has a router, and a binary with this state version has none. The caller holds mu.
func (l *processTable) losesRouter(version int) bool {
	return version < routerVersion && l.stored[netmap.RouterFile] != nil
}

// findContainersToEnd returns the containers that a binary with this state version cannot take over, and the sorted paths of
// their children. The caller holds mu.
func (l *processTable) findContainersToEnd(version int) (containers []*proc, paths []string) {
	if version >= routerVersion {
		return nil, nil
	}
	for _, c := range l.byPID {
		var note struct { // a part of the runner's note
			Name      string
			Container struct{ Addr string }
		}
		if json.Unmarshal(c.note, &note) == nil && note.Container.Addr != "" {
			containers, paths = append(containers, c), append(paths, note.Name)
		}
	}
	slices.Sort(paths)
	return containers, slices.Compact(paths)
}

// cancelRefusedDowngrade ends the current request if the agent has answered it with wire.Refuse.
func (k *Keeper) cancelRefusedDowngrade() {
	k.procs.lock()
	why := k.procs.refusal
	k.procs.refusal = ""
	k.procs.mu.Unlock()
	if why == "" || k.upgrade == nil || !k.upgrade.yielding {
		return
	}
	k.log.Warn("the upgrade has failed", "outcome", why)
	k.upgrade.sendReply(errors.New(why))
	k.upgrade = nil
}

// removeRouterIfUnsupported kills the containers that a binary with this state version cannot take over, and removes the
// router. No agent may run. If the binary is not executed after all, the next agent creates another router.
func (k *Keeper) removeRouterIfUnsupported(version int) {
	l := k.procs
	l.lock()
	containers, paths := l.findContainersToEnd(version)
	l.killChildren(containers...)
	var files []*storedFile
	if l.losesRouter(version) {
		files = slices.Concat(l.storeFile(netmap.RouterFile, nil), l.storeFile(netmap.TableFile, nil))
	}
	l.mu.Unlock()
	if len(paths) > 0 {
		k.log.Warn("killing containers, because the next binary cannot use their network", "paths", paths)
	}
	if len(files) > 0 {
		k.closeUplink(files)
	}
}

// closeUplink closes stored files, and then undoes the changes to the machine's network that no uplink needs any more. An
// uplink is in use as long as its socket is open.
func (k *Keeper) closeUplink(files []*storedFile) {
	k.procs.files.dropFiles(files...)
	k.procs.files.closeDropped()
	k.reaping.Lock() // or reapAll would take the exit status of iptables
	defer k.reaping.Unlock()
	logNetworkCleanup(k.log, uplink.RemoveLeftovers())
}
