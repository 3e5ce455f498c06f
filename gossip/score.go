package gossip

// Score is how much this node doubts its own health, since its probes fail or others suspect it; 0: not at all.
func (g *Gossip) Score() int { return g.list.GetHealthScore() }
