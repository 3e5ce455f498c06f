package cluster

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/internal/treeinfo/volumeuse"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// OrderForCommand returns the order and the secrets that this node would get if it had to start a worker now. A command
// can then run in a new container of that worker. It reads this node's replica. If that is behind, the store refuses
// a copy of a volume that is no longer current.
func (n *Node) OrderForCommand(worker string) (order tree.Order, secrets []link.Secret, err error) {
	var sealed []fsm.Sealed
	n.rep.m.View(func(v fsm.View) {
		if order, err = orderOnNode(v, worker, n.cfg.Self.ID); err == nil {
			sealed = findSealedSecrets(v, order.Program.UsesSecrets())
		}
	})
	if err != nil {
		return order, nil, err
	}
	secrets, err = n.UnsealSecrets(sealed)
	return order, secrets, err
}

func orderOnNode(v fsm.View, worker, nodeID string) (tree.Order, error) {
	t := v.Tree(tree.TreeName(worker))
	if t == nil || t.Program(worker) == nil {
		return tree.Order{}, errors.New("its node does not know it yet; try again")
	}
	status, _ := t.Child(worker)
	order := tree.Order{Path: worker, Epoch: status.Epoch}
	if t.Kin(worker) != "" {
		order.Instance = path.Base(worker)
	}
	program, spec := *expand.FillPaths(t.Program(worker), order.Instance), t.Spec()
	order.Program, order.SharedUses = &program, volumeuse.ListShared(&spec, &program)
	program.Volumes = slices.Clone(program.Volumes)
	for i := range program.Volumes {
		wanted := &program.Volumes[i]
		name := wanted.FullName(t.Name(), order.Instance)
		volume, _ := v.Volume(name)
		if _, isMoving := v.TransferOf(name); isMoving || volume.Home != nodeID {
			return order, fmt.Errorf("the volume %s is being moved or imported; try again when that has ended", name)
		}
		if m := volume.Mirror; m != nil && (m.Early == record.EarlyCopyEnded || m.IsConverting()) {
			return order, fmt.Errorf("the volume %s is being converted; try again when that has ended", name)
		}
		wanted.Generation, wanted.Opened, wanted.Mark = volume.Generation, volume.Opened, volume.Mark
	}
	return order, nil
}
