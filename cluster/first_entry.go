package cluster

import (
	"fmt"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
)

// prepareState commits what a state needs before a leader may work with it. Usually that is nothing.
//
//   - A new cluster gets its id and the newest level.
//   - Data of an older version gets the level of the previous release. So only the replay of old logs follows older
//     rules, and no other code has to know them.
//   - A state from version 0.1 records that its API is closed. Without that record it refuses tokens for worker nodes.
func (l *leader) prepareState() error {
	entry := fsm.Entry{Time: l.n.stateClock(), Wall: time.Now().UnixMilli()}
	var mayBeOld []string
	l.n.rep.m.View(func(v fsm.View) { entry.Commands, mayBeOld = firstCommands(v, l.n.cfg) })
	if len(entry.Commands) == 0 {
		return nil
	}
	if check := l.n.cfg.CheckVersions; check != nil && len(mayBeOld) > 0 {
		if err := check(l.ctx, mayBeOld); err != nil { // that node would exit when it applies the entry
			return fmt.Errorf("cannot raise the level: %w", err)
		}
	}
	data, err := entry.Encode()
	if err != nil {
		return err
	}
	return l.raft.Apply(data, 5*time.Second).Error()
}

// firstCommands returns the commands of prepareState, and the API addresses of the nodes that may be too old for them.
func firstCommands(v fsm.View, cfg Config) (cmds []fsm.Command, mayBeOld []string) {
	if v.ClusterID() == "" && cfg.Bootstrap {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: mux.FirstID(cfg.ClusterID)}})
	}
	nodes := v.Nodes()
	if v.Level() == 0 && len(nodes) == 0 { // this also closes the API
		return append(cmds, raiseLevelCommand(cfg.maxLevel(), "")), nil
	}
	if v.Level() < release.PreviousLevel {
		cmds = append(cmds, raiseLevelCommand(release.PreviousLevel, ""))
		for _, n := range nodes {
			if n.State != fsm.NodeGone && !n.Succeeded && n.ID != cfg.Self.ID {
				mayBeOld = append(mayBeOld, n.API)
			}
		}
	}
	if !v.Access().Closed {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeAccess, By: "upgrade", Access: &fsm.AccessChange{Close: true}})
	}
	return cmds, mayBeOld
}
