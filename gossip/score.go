package gossip

// Score returns memberlist's health score for this node. It rises when the node's probes fail or other
// nodes suspect it. 0 means healthy.
func (g *Gossip) Score() int { return g.list.GetHealthScore() }
