package decide

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/tree"
)

// This file takes the steps of a transfer of volumes that follow from the replicated state alone: it begins creations
// and the moves of a drain, chooses targets, stops workers, and ends transfers that cannot succeed. The steps that
// depend on a node's disk, VolumeCopied and VolumeCommit, are proposed by package internal/leader.

// After a failed move, a drain waits before it tries again, because each attempt may stop the worker. The delay doubles.
const (
	firstMoveRetry = 5 * time.Second
	maxMoveRetry   = 10 * time.Minute
)

// maxVolumeCommands limits the commands about volumes in one log entry.
const maxVolumeCommands = 256

// maxCreations limits the creations that are under way on one node, because each tick and each plan visits all transfers.
const maxCreations = 64

// volumeSearch finds the commands about volumes that are due.
type volumeSearch struct {
	roster *fsm.Roster // at the last search for volumes on drained nodes
}

// dueCommands returns the commands that are due. Unless periodic is set, it looks for volumes on drained nodes only
// after the nodes have changed.
func (s *volumeSearch) dueCommands(v fsm.View, now time.Duration, periodic bool) (cmds []fsm.Command) {
	choosing := false
	for _, t := range v.Transfers() {
		if t.Phase == tree.TransferChoosing && choosing {
			continue // its choice must see the room that the previous choice takes
		}
		choosing = choosing || t.Phase == tree.TransferChoosing
		cmds = append(cmds, nextTransferCommands(v, now, t)...)
	}
	if len(cmds) == 0 { // the other searches need the state after these
		cmds = placedWorkerCommands(v, now)
	}
	if len(cmds) == 0 {
		cmds = mirrorCommands(v, now, periodic)
	}
	if len(cmds) == 0 && len(v.VolumeRecords()) > 0 && (periodic || s.roster != v.Roster()) {
		s.roster, cmds = v.Roster(), drainVolumeCommands(v, now)
	}
	return cmds[:min(len(cmds), maxVolumeCommands)]
}

func volumeCommand(c fsm.VolumeChange) fsm.Command {
	return fsm.Command{Type: fsm.TypeVolume, Volume: &c}
}

func hasVolume(r tree.Request) bool { return r.Volume != "" }

// nextTransferCommands returns the next step of a transfer, if the leader can take it now.
func nextTransferCommands(v fsm.View, now time.Duration, t fsm.Transfer) []fsm.Command {
	step := fsm.VolumeChange{Op: fsm.VolumeAbort, Transfer: t.Generation}
	why, ends := whyTransferEnds(v, t)
	switch {
	case ends:
		step.Why = why
	case t.Phase == tree.TransferChoosing:
		result := chooseTargets(v, now, []fsm.Transfer{t})[0]
		if result.Node == "" {
			step.Why = result.Why
		} else {
			step.Op, step.Node = fsm.VolumeTarget, result.Node
		}
	case t.Phase != tree.TransferStopping, isSuspect(v, t.To), waitsForDrainOrder(v, now, t):
		return nil
	case slices.ContainsFunc(v.VolumeUsers(t.Volumes...), func(path string) bool { return v.Where()[path] != "" }):
		return stopCommands(v, t)
	default:
		step.Op = fsm.VolumeFreeze
	}
	return []fsm.Command{volumeCommand(step)}
}

// whyTransferEnds reports whether a transfer must end without a commit. The reason is empty if the transfer has not
// failed, but is no longer needed.
func whyTransferEnds(v fsm.View, t fsm.Transfer) (why string, ends bool) {
	for _, id := range []string{t.From, t.To} {
		if why := whyNodeIsDown(v, id); id != "" && why != "" {
			return why, true
		}
	}
	users := v.VolumeUsers(t.Volumes...)
	if t.Kind == fsm.TransferCreate {
		return "", !slices.ContainsFunc(users, func(path string) bool { return v.Where()[path] == t.To })
	}
	if t.Kind != fsm.TransferMove || t.Phase == tree.TransferChoosing {
		return "", false
	}
	if target := v.Roster().Node(t.To); !target.Eligible() {
		return target.Name + " no longer takes children", true
	}
	if !mayHoldVolume(v, t.Volumes[0], t.To) {
		return v.Roster().Node(t.To).Name + " is an untrusted worker node", true
	}
	if t.Phase == tree.TransferFinal {
		return "", false
	}
	if why := whyGroupMoveEnds(v, t); why != "" {
		return why, true
	}
	for _, path := range users {
		if name := volumeLeftBehind(v, t, path); name != "" {
			return fmt.Sprintf("%s has got another volume, %s", path, name), true
		}
	}
	return "", t.Drain && !v.Roster().Node(t.From).Draining
}

// volumeLeftBehind returns a volume of the worker at path that is on the source of a move but is not part of it, or "".
func volumeLeftBehind(v fsm.View, t fsm.Transfer, path string) string {
	for _, name := range v.VolumesByPath()[path] {
		if volume, exists := v.Volume(name); exists && volume.Home == t.From && !slices.Contains(t.Volumes, name) {
			return name
		}
	}
	return ""
}

// stopCommands returns the commands that make the users of a move's volumes stop when their turn comes.
func stopCommands(v fsm.View, t fsm.Transfer) (cmds []fsm.Command) {
	if t.Kind == fsm.TransferRestore {
		return restoreStopCommands(v, t)
	}
	how := fsm.Evict{Cause: tree.CauseOperator, Why: t.By, To: t.To}
	if t.Drain {
		how = fsm.Evict{Cause: tree.CauseDrain}
	}
	if v.VolumeGroup(t.Volumes[0]) != nil {
		return stopGroupCommands(v, t, how)
	}
	for _, path := range v.VolumeUsers(t.Volumes...) {
		cmds = append(cmds, evictIfPossible(v, path, how)...)
	}
	return cmds
}

// evictIfPossible returns the command that evicts the worker at path from its node, unless that would have no effect.
func evictIfPossible(v fsm.View, path string, how fsm.Evict) []fsm.Command {
	t := v.Tree(tree.TreeName(path))
	if !t.MayEvict(path) {
		return nil
	}
	worker, _ := t.Find(path)
	how.Node, how.Lives = v.Where()[path], []tree.Ref{{Path: path, Epoch: worker.Epoch()}}
	return []fsm.Command{{Type: fsm.TypeEvict, Evict: &how}}
}

// placedWorkerCommands creates the volumes that a worker lacks on its node. A worker whose volumes are on another node is
// evicted, so that it is placed there. That happens when a new revision gives a running worker an existing volume.
func placedWorkerCommands(v fsm.View, now time.Duration) (cmds []fsm.Command) {
	var created []string
	creations := make(map[string]int) // by node
	for _, t := range v.Transfers() {
		if t.Kind == fsm.TransferCreate {
			creations[t.To]++
		}
	}
	for _, path := range v.UnsettledVolumeUsers() {
		if v.Where()[path] == "" {
			continue
		}
		node := v.Roster().Node(v.Where()[path])
		worker, found := v.Tree(tree.TreeName(path)).Find(path)
		if node == nil || node.State != fsm.NodeAlive || !found || !worker.Worker() || worker.Phase() == tree.PhaseStopping {
			continue
		}
		missing, elsewhere := missingVolumes(v, path, node.ID, created)
		groupElsewhere, waits := checkNodeOfGroup(v, path, node.ID)
		elsewhere = cmp.Or(elsewhere, groupElsewhere)
		switch {
		case elsewhere != "":
			cmds = append(cmds, evictIfPossible(v, path, fsm.Evict{Why: "its volume " + elsewhere + " is on another node"})...)
		case !waits && len(missing) > 0 && creations[node.ID] < maxCreations && v.HasRoomForVolumes(len(created)+len(missing)):
			if move := evictForFirstVolume(v, now, worker); len(move) > 0 {
				return append(cmds, move...) // the choices for the other workers depend on this one
			}
			created = append(created, missing...)
			creations[node.ID]++
			cmds = append(cmds, volumeCommand(fsm.VolumeChange{Op: fsm.VolumeCreate, Volumes: missing, Node: node.ID}))
		}
	}
	return cmds
}

func isVolumeOn(v fsm.View, name, node string) bool {
	volume, exists := v.Volume(name)
	return exists && volume.Home == node
}

// missingVolumes returns the volumes of a worker that neither exist nor are on their way, and one volume that is on a
// node other than the given one. The volumes in created are on their way: two workers can have the same volume while
// one of them waits for its update.
func missingVolumes(v fsm.View, path, node string, created []string) (missing []string, elsewhere string) {
	for _, name := range v.VolumesByPath()[path] {
		volume, exists := v.Volume(name)
		switch _, coming := v.TransferOf(name); {
		case exists && volume.Home != node:
			elsewhere = name
		case !exists && !coming && !slices.Contains(created, name):
			missing = append(missing, name)
		}
	}
	return missing, elsewhere
}

// drainVolumeCommands begins to move the volumes off the drained nodes, if another node fits their workers.
func drainVolumeCommands(v fsm.View, now time.Duration) (cmds []fsm.Command) {
	moves := slices.DeleteFunc(movesOffDrainedNodes(v), func(t fsm.Transfer) bool {
		volume, _ := v.Volume(t.Volumes[0])
		return now < nextMoveAttempt(volume.Failure)
	})
	if len(moves) == 0 {
		return nil
	}
	for i, result := range chooseTargets(v, now, moves) {
		if result.Node != "" {
			cmds = append(cmds, volumeCommand(fsm.VolumeChange{Op: fsm.VolumeDrain, Volumes: moves[i].Volumes, Node: result.Node}))
		}
	}
	return cmds
}

// nextMoveAttempt returns the cluster time from which a drain may try again after a failure, which may be nil.
func nextMoveAttempt(f *fsm.MoveFailure) time.Duration {
	if f == nil {
		return 0
	}
	return f.At + tree.Backoff{Kind: tree.Exponential, Base: firstMoveRetry, Max: maxMoveRetry}.Duration(f.Count-1)
}

// movesOffDrainedNodes returns the moves that would empty the drained nodes, without their targets. The volumes of one
// worker or group move together. Those of each_node instances and of pinned or paused workers stay.
func movesOffDrainedNodes(v fsm.View) (moves []fsm.Transfer) {
	if !slices.ContainsFunc(v.Roster().All(), (*fsm.Node).IsOnlyDraining) {
		return nil
	}
	together := make(map[string]*fsm.Transfer) // by node, and worker or unused volume
	for _, volume := range v.Volumes() {
		home := v.Roster().Node(volume.Home)
		if home == nil || !home.IsOnlyDraining() || volume.PerNode {
			continue
		}
		users, g := usersMovingWith(v, volume.Name), v.VolumeGroup(volume.Name)
		if slices.ContainsFunc(users, func(path string) bool { return !mayLeaveWithVolumes(v, path) }) || whyGroupCannotStop(v, g) != "" {
			continue
		}
		key := fmt.Sprint(volume.Home, users)
		if len(users) == 0 && g != nil {
			key += g.Volumes[0]
		} else if len(users) == 0 {
			key += volume.Name
		}
		if _, busy := v.TransferOf(volume.Name); busy {
			continue
		}
		if together[key] == nil {
			together[key] = &fsm.Transfer{From: volume.Home}
		}
		together[key].Volumes = append(together[key].Volumes, volume.Name)
	}
	for _, key := range slices.Sorted(maps.Keys(together)) {
		moves = append(moves, *together[key])
	}
	return moves
}

// mayLeaveWithVolumes reports whether a drain may begin to move the volumes of a worker.
func mayLeaveWithVolumes(v fsm.View, path string) bool {
	worker, found := v.Tree(tree.TreeName(path)).Find(path)
	return found && !worker.PerNode() && !worker.Spec().IsPinned() && worker.Paused() == nil && !slices.ContainsFunc(v.VolumesByPath()[path], func(name string) bool {
		_, busy := v.TransferOf(name)
		return busy
	})
}

// chooseTargets chooses a target for each move, or checks the target that it has. It avoids the target of a move that
// has just failed.
func chooseTargets(v fsm.View, now time.Duration, moves []fsm.Transfer) []placement.Result {
	return chooseTargetsAmong(v, placementInput(v, now), moves)
}

// chooseTargetsAmong is like chooseTargets, but considers only in.Nodes, which it changes.
func chooseTargetsAmong(v fsm.View, in placement.Input, moves []fsm.Transfer) []placement.Result {
	for i := range in.Nodes {
		if n := &in.Nodes[i]; n.Eligible && slices.ContainsFunc(moves, func(t fsm.Transfer) bool { return t.From == n.ID }) {
			n.Eligible, n.Why = false, "has the volume now"
		}
	}
	reqs := slices.Concat(keepRoomForEachNode(v, &in).claims, expectedRequests(v, drainingNodes(v)))
	first := len(reqs)
	for _, t := range moves {
		r := requestOnTarget(v, t)
		r.Avoid = slices.Concat(r.Avoid, homesToAvoid(v, r))
		if volume, _ := v.Volume(t.Volumes[0]); volume.Failure != nil {
			r.Avoid = append(r.Avoid, volume.Failure.To)
		}
		reqs = append(reqs, preferStandby(v, t, r, in))
	}
	return placement.PlaceAll(reqs, in)[first:]
}

// requestOnTarget returns what the users of a move's volumes need of the target. Unused volumes fit on any trusted node
// that runs processes.
func requestOnTarget(v fsm.View, t fsm.Transfer) tree.Request {
	owner := v.Tree(tree.TreeName(t.Volumes[0]))
	r := tree.Request{Path: t.Volumes[0], Private: owner == nil || owner.Spec().HasLevel9Rules}
	users, g := v.VolumeUsers(t.Volumes...), v.VolumeGroup(t.Volumes[0])
	if g != nil {
		users = g.Users
	}
	for _, path := range slices.Backward(users) {
		if asked, found := v.Tree(tree.TreeName(path)).Asks(path); found {
			r = asked
			missingRequirement(v, &r) // for its uses; if something is missing, it is missing on every node
			break
		}
	}
	if g != nil && len(users) > 1 && isIdleJob(v, r.Path) {
		r.Placement.CPU, r.Placement.Memory = 0, 0
	}
	r.Stays, r.Volume, r.Last, r.Avoid, r.Only = false, "", "", nil, t.To
	r.Mirrored = hasMirrorImage(v, t.Volumes)
	if g == nil || len(users) == 0 { // r.Path may be the name of a volume
		return r
	}
	return withGroup(v, r)
}

// volumeMoveClaims returns requests that keep room for the workers whose volumes are being moved: on the target, and on
// the source once they have stopped there, since the move may still fail.
func volumeMoveClaims(v fsm.View) (claims []tree.Request) {
	for _, t := range v.Transfers() {
		if t.Kind != fsm.TransferMove || t.Phase == tree.TransferChoosing {
			continue
		}
		r := requestOnTarget(v, t)
		claims = append(claims, r)
		for _, user := range append([]tree.Request{r}, r.With...) {
			if t.Phase != tree.TransferCopying && v.Where()[user.Path] == "" && v.RunningJobOf(v.VolumeGroupOf(user.Path)) == "" {
				user.Only, user.With = t.From, nil
				claims = append(claims, user)
			}
		}
	}
	return claims
}

// WhyVolumeStays returns why a volume on a drained node is not being moved, or "" if nothing keeps it there.
func WhyVolumeStays(v fsm.View, name string) string {
	volume, exists := v.Volume(name)
	if _, busy := v.TransferOf(name); busy || !exists {
		return ""
	}
	if volume.PerNode {
		return "it belongs to an each_node instance"
	}
	for _, path := range usersMovingWith(v, name) {
		if worker, found := v.Tree(tree.TreeName(path)).Find(path); found && worker.Paused() != nil {
			return worker.Paused().String()
		}
		if isPinnedWorker(v, path) {
			return path + " has move_after: never and nodes, so only `" + cmdline.FormatWithFlags("move", []string{path}, "--to=NODE") + "` moves it"
		}
	}
	if why := whyGroupCannotStop(v, v.VolumeGroup(name)); why != "" {
		return why
	}
	if home := v.Roster().Node(volume.Home); home != nil && !home.Eligible() && !home.IsOnlyDraining() {
		return "it cannot be copied while " + home.Name + " is paused, stopping or unreachable"
	}
	if result := chooseTargets(v, v.Clock(), []fsm.Transfer{{From: volume.Home, Volumes: []string{name}}})[0]; result.Node == "" {
		return result.Why
	}
	if volume.Failure != nil {
		return volumestatus.WhyRetryIsAwaited(volume.Failure)
	}
	return ""
}

// NodeForImport returns the id of the node on which a volume should be imported if the operator names none, or else the
// reason why no node fits. It keeps a volume where it is, and together with the other volumes of its worker
// or group.
func NodeForImport(v fsm.View, name string) (node, why string) {
	related := []string{name}
	for _, path := range v.VolumeUsers(name) {
		related = append(related, v.VolumesByPath()[path]...)
	}
	if g := v.VolumeGroup(name); g != nil {
		related = append(related, g.Volumes...)
	}
	instance := instanceOfVolume(name)
	for _, other := range v.Volumes() {
		if v.Tree(tree.TreeName(name)) == nil && tree.TreeName(other.Name) == tree.TreeName(name) && instanceOfVolume(other.Name) == instance {
			related = append(related, other.Name) // one worker of the future tree may need both
		}
	}
	if n, err := v.Node(instance); err == nil && strings.Trim(instance, "0123456789") != "" {
		return n.ID, "" // the volume of an each_node instance
	}
	for _, other := range related {
		volume, _ := v.Volume(other)
		if home := v.Roster().Node(volume.Home); home != nil && home.State == fsm.NodeAlive {
			return home.ID, ""
		}
	}
	result := chooseTargets(v, v.Clock(), []fsm.Transfer{{Volumes: []string{name}}})[0]
	return result.Node, result.Why
}

// instanceOfVolume returns the last part of a name such as shop/cache/2, or "" if the name has no instance.
func instanceOfVolume(name string) string {
	_, rest, _ := strings.Cut(name, "/")
	_, instance, _ := strings.Cut(rest, "/")
	return instance
}
