package keeper

import (
	"os"
	"strconv"
	"strings"
)

// This file has the values of oom_score_adj by which the kernel chooses a process when memory runs out.
//
// The kernel kills the process with the highest sum of its score and its size, in thousandths of the memory. Children
// without a volume have the highest score, children with a volume follow, and the node comes last. The scores are fixed,
// because growth does not tell a leak from a database that fills its cache.
//
// If the node may not lower its own score, the scores of its children are higher instead, because raising needs no privilege.
// If a score cannot be read or written, the process keeps the score that it has.

const (
	// nodeOOMScore is the score that a node takes if it may, and if it was started with none.
	nodeOOMScore = -500
	// oomScoreAboveNode is the least distance of a child from a node whose own score is not negative.
	oomScoreAboveNode = 200
	// oomScoreWithoutVolume makes the kernel prefer a process without a volume, unless one with a volume is larger by 30 % of the memory.
	oomScoreWithoutVolume = 300
	highestOOMScore       = 1000
)

// childOOMScore returns the score of a child on a node that has the score node.
func childOOMScore(node int, hasVolume bool) int {
	score := 0
	if node >= 0 {
		score = node + oomScoreAboveNode
	}
	if !hasVolume {
		score += oomScoreWithoutVolume
	}
	return min(score, highestOOMScore)
}

const ownOOMScoreFile = "/proc/self/oom_score_adj"

func readOwnOOMScore() (int, error) {
	text, err := os.ReadFile(ownOOMScoreFile)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(string(text)))
}
