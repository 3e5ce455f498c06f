package cluster

import "github.com/hashicorp/raft"

// changeRaftConfig changes raft's reloadable settings. It holds a lock, because several goroutines each
// change a different setting.
func (n *Node) changeRaftConfig(change func(c *raft.ReloadableConfig)) error {
	n.reloading.Lock()
	defer n.reloading.Unlock()
	was := n.raft.ReloadableConfig()
	now := was
	change(&now)
	if now == was {
		return nil
	}
	return n.raft.ReloadConfig(now)
}
