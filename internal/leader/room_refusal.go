package leader

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/diskreport"
)

// describeRefusal says what uses the disks of the blocking nodes, and what would let the deploy succeed.
func (r *roomSurvey) describeRefusal(blockers []string, pruning string) error {
	var nodes []string
	for _, id := range blockers {
		nodes = append(nodes, r.describeLack(id))
	}
	advice := []string{"free disk space there"}
	if pruning != "" {
		advice = append(advice, pruning)
	}
	onlyLeaderBlocks := slices.Equal(blockers, []string{r.self}) && r.hasMajority() && len(r.foldersBesideVolumes(r.self)) == 0
	if onlyLeaderBlocks && r.deploy.VisibleTree == "" {
		advice = append(advice, "make a node with room the leader with `"+cmdline.Format("raft transfer", r.nodeName(r.listAbleVoters()[0]))+"`")
	}
	return refusalf("there is no room for the new files of %s: %s; %s, then apply again", r.next.tree, joinNodes(nodes), strings.Join(advice, ", or "))
}

func (r *roomSurvey) describeLack(id string) string {
	room := r.rooms[id]
	format, reserve := func(n int64) string { return store.Space{Bytes: n}.String() }, room.Reserve.Bytes
	if room.Lack.Bytes == 0 {
		format, reserve = func(n int64) string { return store.Space{Inodes: n}.String() }, room.Reserve.Inodes
	}
	consumers := diskreport.Describe(diskreport.HideOtherTrees(room.Consumers, r.deploy.VisibleTree), format)
	text := fmt.Sprintf("node %s needs %s more, because its disk holds %s, and %s must stay free", r.nodeName(id), room.Lack, consumers, format(reserve))
	if room.HasOtherUploads {
		text += " (it also keeps room for an upload that was not applied yet, for up to an hour)"
	}
	return text
}
