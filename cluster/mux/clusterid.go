package mux

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"regexp"
	"strconv"
)

// A cluster that was recovered by force continues without the nodes that it lost. If those nodes come
// back, they must not talk to it, because together they may be its former majority. So a recovery
// changes the cluster id, for example from c-15ab76094495 to c-15ab76094495.r1-7f3a91c2. The suffix has
// the number of the recovery, and a random part in case two nodes are recovered independently. Nodes of
// all versions refuse a connection with another id.
var recoveredID = regexp.MustCompile(`^(.+)\.r([0-9]{1,9})-[0-9a-f]{8}$`)

// RecoveredID returns the id of a cluster after one more forced recovery.
func RecoveredID(clusterID string) string {
	first, times := parseRecoveredID(clusterID)
	random := make([]byte, 4)
	rand.Read(random) // never fails: crypto/rand exits the process instead
	return fmt.Sprintf("%s.r%d-%s", first, times+1, hex.EncodeToString(random))
}

// FirstID returns the id that a cluster had before any recovery.
func FirstID(clusterID string) string {
	first, _ := parseRecoveredID(clusterID)
	return first
}

// Supersedes reports whether id belongs to the same cluster as old, after more recoveries.
func Supersedes(id, old string) bool {
	first, times := parseRecoveredID(id)
	before, timesBefore := parseRecoveredID(old)
	return first == before && times > timesBefore
}

func parseRecoveredID(clusterID string) (first string, times int) {
	m := recoveredID.FindStringSubmatch(clusterID)
	if m == nil {
		return clusterID, 0
	}
	times, _ = strconv.Atoi(m[2]) // nine digits at most
	return m[1], times
}
