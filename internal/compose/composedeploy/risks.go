package composedeploy

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/operator/applynote"
	"github.com/selfware/selfware/internal/shipping/upload"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

// Risk is something that a deploy takes away or opens.
type Risk struct {
	Change string `json:"change"`
	// Remedy says how to avoid the change.
	Remedy string `json:"remedy"`
}

func (r Risk) String() string { return r.Change + "; to avoid that, " + r.Remedy }

// Comparison is the input of ListRisks.
type Comparison struct {
	// Running has no children before the first deploy.
	Running, Next tree.Spec
	// Services is as in Project.
	Services map[string]*compose.Service
	// LostPorts is as in apitype.Plan.
	LostPorts map[string][]string
	// NewEnvFiles are the untracked env files that begin to be shipped inside folders.
	NewEnvFiles []upload.ShippedFile
	// ImageChoices is EarlierBuilds.Choices. ChangedImages has the images of Next that replace a running image.
	ImageChoices  map[string]Risk
	ChangedImages []string
	// Volumes has the full names of the volumes that exist, even if Running does not use them.
	Volumes []string
	// IsRunningNewer is set if Running was applied after this deploy began.
	IsRunningNewer bool
}

// ListRisks returns what a deploy takes away or opens. The list is empty for an everyday deploy.
func ListRisks(c Comparison) []Risk {
	l := riskList{Comparison: c}
	before, after := indexWorkers(c.Running.Children), indexWorkers(c.Next.Children)
	if c.IsRunningNewer {
		l.add("this deploy replaces a newer revision of "+c.Next.Name+", which was applied while the command was running",
			"look at `selfware-node rollout history "+c.Next.Name+"`, and deploy a checkout that has those changes")
	}
	for _, id := range slices.Sorted(maps.Keys(before)) {
		if now := after[id]; now == nil {
			l.addRemovedService(id)
		} else if service := c.Services[id]; service != nil {
			l.addDefaultValues(service, before[id], now)
		}
		l.addLostCopies(before[id], after[id])
	}
	l.addUnusedVolumes()
	l.addLostSites()
	for _, port := range slices.Sorted(maps.Keys(c.LostPorts)) {
		l.add("the port "+port+" goes away, but is used by "+textutil.AndList(c.LostPorts[port]),
			"keep the port and its name, or first change `uses` or `hosts` in the other tree")
	}
	isSite := hasURL(c.Running, c.Next)
	for _, id := range slices.Sorted(maps.Keys(after)) {
		if isSite {
			l.addPublishedPorts(before[id], after[id])
		}
		l.addClosedPorts(before[id])
		l.addUnreachableData(before[id], after[id])
		l.addSplitVolumes(before[id], after[id])
		l.addSharedVolumes(before[id], after[id])
		l.addPreStart(before[id], after[id])
	}
	for _, image := range c.ChangedImages {
		if risk, wasChosen := c.ImageChoices[strings.TrimPrefix(image, "docker-daemon:")]; wasChosen {
			l.add(risk.Change, risk.Remedy)
		}
	}
	for _, f := range c.NewEnvFiles {
		l.add("the untracked file "+f.Folder+"/"+f.Path+" begins to be shipped, unencrypted, and may contain secrets",
			"add the line `/"+f.Path+"` to "+f.Folder+"/.selfwareignore")
	}
	return l.risks
}

func hasURL(running, next tree.Spec) bool { return len(running.Routes())+len(next.Routes()) > 0 }

// riskList holds the state of one call of ListRisks. In its methods, old is a worker of Running and now is the same worker in
// Next. The worker of a new or a removed service is nil.
type riskList struct {
	Comparison
	risks []Risk
}

func (l *riskList) add(change, remedy string) {
	if risk := (Risk{change, remedy}); !slices.Contains(l.risks, risk) {
		l.risks = append(l.risks, risk)
	}
}

// indexWorkers returns the workers of a tree by their ids, whether or not the tree has stages.
func indexWorkers(children []tree.ChildSpec) map[string]*tree.ChildSpec {
	workers := make(map[string]*tree.ChildSpec)
	for i, c := range children {
		maps.Copy(workers, indexWorkers(c.Children))
		if c.Program != nil {
			workers[c.ID] = &children[i]
		}
	}
	return workers
}

func adviseSetting(service, setting string) string {
	return "give " + service + " `x-selfware: {" + setting + "}`"
}

func (l *riskList) addRemovedService(id string) {
	remedy := "keep `" + id + ":` in services, or give --project-name if this is another project"
	if s := l.Services[id]; s != nil && !s.IsEnabled && len(s.Settings.Get("profiles").Items) > 0 {
		remedy = "add `--profile " + s.Settings.Get("profiles").Items[0].Text + "`"
	}
	l.add("the service "+id+" is removed", remedy)
}

// addPreStart lists a pre_start that is new or has changed, because it works differently than under Compose.
func (l *riskList) addPreStart(old, now *tree.ChildSpec) {
	s := l.Services[now.ID]
	if s == nil || len(s.Settings.Get("pre_start").Items) == 0 || !s.Settings.Get("x-selfware").Get("before_start").IsNull {
		return
	}
	hasSameCommand := func(a, b tree.Hook) bool { return slices.Equal(a.Argv, b.Argv) }
	hooks := now.Program.BeforeStart
	if len(hooks) == 0 || old != nil && slices.EqualFunc(old.Program.BeforeStart, hooks, hasSameCommand) {
		return
	}
	// The command is not quoted, because it may have values from an env file.
	l.add("unlike under Compose, pre_start of "+now.ID+" runs in every replica and at every restart, always in the service's "+
		"image, and is killed after 60 s",
		fmt.Sprintf("make each step a migration: add the service `%s-init: {image: IMAGE, command: COMMAND}` with the "+
			"environment and volumes that it needs, and replace pre_start by "+
			"`depends_on: {%[1]s-init: {condition: service_completed_successfully}}`", s.Name))
}

// FormatNote returns a node's note as the user of a Compose file reads it, or "" for a warning that ListRisks replaces.
func FormatNote(n applynote.Note) string {
	if n.Code == applynote.URLOpened || n.Code == applynote.BackupEnded {
		return ""
	}
	return n.TextForCompose()
}
