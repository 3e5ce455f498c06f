package composedeploy

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/treeinfo/wellknown"
	"github.com/selfware/selfware/tree"
)

// DescribePauses returns a sentence for each service with a URL or a published port that stops first because of its volumes,
// and for the twins that may stop together.
func (p *Project) DescribePauses() []string { return p.DescribeNewPauses(tree.Spec{}) }

// DescribeNewPauses is like DescribePauses, but leaves out the services that paused in the previous revision too.
func (p *Project) DescribeNewPauses(previous tree.Spec) (notes []string) {
	for _, c := range p.Tree.Children {
		pausedBefore := slices.ContainsFunc(previous.Children, func(old tree.ChildSpec) bool {
			return old.ID == c.ID && findPausingVolume(old) != ""
		})
		if volume := findPausingVolume(c); volume != "" && !pausedBefore {
			notes = append(notes, fmt.Sprintf("%s stops before its new version starts, because it writes to the volume %s, "+
				"and its requests wait meanwhile.%s", c.ID, volume, p.adviseStartingFirst(c)))
		}
	}
	return append(notes, p.adviseOnTwins(previous)...)
}

// findPausingVolume returns the name of the volume that makes a public service stop first, or "".
func findPausingVolume(c tree.ChildSpec) string {
	if c.Program == nil || c.Many() || c.Exclusive {
		return ""
	}
	isPublic := len(c.Sites) > 0 || slices.ContainsFunc(c.Program.Ports, func(port tree.Port) bool { return port.Publish != 0 })
	i := slices.IndexFunc(c.Program.Volumes, func(v tree.Volume) bool { return !v.ReadOnly })
	if !isPublic || i < 0 {
		return ""
	}
	return c.Program.Volumes[i].Name
}

// adviseStartingFirst returns a space and a sentence, or "" if two processes of the worker cannot run side by side. Twins
// get other advice.
func (p *Project) adviseStartingFirst(c tree.ChildSpec) string {
	if !c.Program.HasOwnNetwork() || wellknown.HasDatabaseVolume(c.Program) || len(p.listTwins(p.Tree, c)) > 0 {
		return ""
	}
	var unshared []tree.Volume // the conversion shares only the volumes that it has written itself
	for _, v := range c.Program.Volumes {
		if s := p.Services[c.ID]; s != nil && !v.Shared && !s.Settings.Get("x-selfware").Get("volumes").Get(v.Name).IsNull {
			unshared = append(unshared, v)
		}
	}
	setting := "update: {order: start_first}"
	if len(unshared) > 0 {
		setting += ", " + formatSharedVolumes(unshared...)
	}
	return " If two processes may share those files (a database must not), " + adviseSetting("it", setting) + "."
}

// ChangesFailover reports whether the project differs from a previous revision in a setting on which DescribeFailover depends.
func (p *Project) ChangesFailover(previous tree.Spec) bool {
	return !slices.EqualFunc(previous.Children, p.Tree.Children, func(old, c tree.ChildSpec) bool {
		if old.ID != c.ID || old.Program == nil {
			return false
		}
		hasSameForm := old.Replicas == c.Replicas && old.EachNode == c.EachNode && (old.Job == nil) == (c.Job == nil)
		hasSameNodes := old.Stays == c.Stays && reflect.DeepEqual(old.Placement, c.Placement)
		hasSameData := old.Program.Mirror == c.Program.Mirror && slices.Equal(old.Program.Volumes, c.Program.Volumes)
		return hasSameForm && hasSameNodes && hasSameData
	})
}

// DescribeFailover says what happens to each service if its machine is lost. leaving has the answers of placement
// for the nodes on which the services run.
func (p *Project) DescribeFailover(nodes []apitype.NodeStatus, volumes []apitype.Volume, leaving []apitype.Leaving) string {
	voters, reachable := 0, 0
	for _, n := range nodes {
		if n.Voter {
			voters++
		}
		if n.Voter && n.Status != apitype.NodeLost {
			reachable++
		}
	}
	if reachable-1 <= voters/2 {
		return fmt.Sprintf("If a machine is lost: nothing is sure to fail over, because the cluster has only %s.",
			textutil.Count(reachable, "reachable voting node", "reachable voting nodes"))
	}
	var moving, sentences []string
	for _, c := range p.Tree.Children {
		wait := p.describeWait(c, volumes)
		isPlaced := false
		for _, l := range leaving {
			if strings.HasPrefix(l.Path+"/", p.Tree.Name+"/"+c.ID+"/") {
				isPlaced = true
				if wait == "" && l.Nowhere != "" {
					wait = "has a process that no other node can take: " + l.Nowhere
				}
			}
		}
		switch {
		case p.IsMigration(c.ID):
		case wait != "":
			sentences = append(sentences, c.ID+" "+wait+".")
		case !isPlaced:
			sentences = append(sentences, c.ID+" is not running now, so it is not known whether another node can take it.")
		default:
			moving = append(moving, c.ID)
		}
	}
	switch {
	case len(moving) == 1:
		sentences = slices.Insert(sentences, 0, moving[0]+" fails over.")
	case len(moving) > 1:
		sentences = slices.Insert(sentences, 0, textutil.AndList(moving)+" fail over.")
	}
	return "If a machine is lost: " + strings.Join(sentences, "\n  ")
}

// describeWait says why a worker would not fail over, or returns "" if that depends only on placement.
func (p *Project) describeWait(c tree.ChildSpec, volumes []apitype.Volume) string {
	if c.EachNode {
		return "keeps running on the other machines"
	}
	for _, own := range c.Program.Volumes {
		var v apitype.Volume
		if i := slices.IndexFunc(volumes, func(v apitype.Volume) bool { return v.Name == own.FullName(p.Tree.Name, "") }); i >= 0 {
			v = volumes[i]
		}
		switch node := cmp.Or(v.Node, "its node"); {
		case v.Mirror == nil && c.Program.Mirror == 0:
			return fmt.Sprintf("waits for %s, because its volume %s has no mirror", node, own.Name)
		case v.Mirror == nil || v.Mirror.State != tree.MirrorProtected:
			return fmt.Sprintf("waits for %s until the mirror of its volume %s is protected", node, own.Name)
		}
	}
	if c.Stays {
		return "waits for its node, because it has move_after: never"
	}
	if c.Job != nil {
		return "has its next run on another node, if one fits"
	}
	return ""
}
