package oomscore

import (
	"os"
	"strconv"
	"strings"
)

const (
	// Node is the score that a node takes if it may, and if it was started with none.
	Node = -500
	// aboveUnprotectedNode is the least distance of a child from a node whose own score is not negative.
	aboveUnprotectedNode = 200
	// withoutVolume makes the kernel prefer a process without a volume, unless one with a volume is larger by 30 % of the memory.
	withoutVolume = 300
	highest       = 1000
)

// OfChild returns the score of a child on a node that has the score node.
func OfChild(node int, hasVolume bool) int {
	score := 0
	if node >= 0 {
		score = node + aboveUnprotectedNode
	}
	if !hasVolume {
		score += withoutVolume
	}
	return min(score, highest)
}

// Self stands for the pid of this process, even if /proc belongs to another PID namespace.
const Self = -1

// File returns the file with the score of a process.
func File(pid int) string {
	if pid == Self {
		return "/proc/self/oom_score_adj"
	}
	return "/proc/" + strconv.Itoa(pid) + "/oom_score_adj"
}

// Read returns the score of a process.
func Read(pid int) (int, error) {
	text, err := os.ReadFile(File(pid))
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(string(text)))
}
