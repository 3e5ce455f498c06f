package composedeploy

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/https/site"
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
	l.addLostSites()
	for _, port := range slices.Sorted(maps.Keys(c.LostPorts)) {
		l.add("the port "+port+" goes away, but is used by "+textutil.AndList(c.LostPorts[port]),
			"keep the port and its name, or first change `uses` or `hosts` in the other tree")
	}
	hasURL := len(c.Running.Routes())+len(c.Next.Routes()) > 0
	for _, id := range slices.Sorted(maps.Keys(after)) {
		if hasURL {
			l.addPublishedPorts(before[id], after[id])
		}
		l.addSharedVolumes(before[id], after[id])
	}
	for _, f := range c.NewEnvFiles {
		l.add("the untracked file "+f.Folder+"/"+f.Path+" begins to be shipped, unencrypted, and may contain secrets",
			"add the line `/"+f.Path+"` to "+f.Folder+"/.selfwareignore")
	}
	return l.risks
}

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

// addLostCopies lists the mirrors and backups that end. It compares volumes, because another service may take them over.
func (l *riskList) addLostCopies(old, now *tree.ChildSpec) {
	advise := func(volume, setting string) string {
		if now == nil || !hasVolume(now.Program, volume) {
			return "keep that volume in a service with `x-selfware: {" + setting + "}`"
		}
		return adviseSetting(old.ID, setting)
	}
	for _, v := range old.Program.Volumes {
		mirrors := func(c tree.ChildSpec) bool { return c.Program.Mirror != 0 && hasVolume(c.Program, v.Name) }
		if old.Program.Mirror != 0 && !slices.ContainsFunc(l.Next.Children, mirrors) {
			l.add("the volume "+v.Name+" loses its mirror", advise(v.Name, fmt.Sprintf("mirror: %dMiB", old.Program.Mirror>>20)))
		}
	}
	if old.Backup == nil {
		return
	}
	before, after := l.Running.BackupsByVolume(), l.Next.BackupsByVolume()
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if before[name] == old.Backup && after[name] == nil { // the address of the repository is not quoted, since it may have a password
			l.add("the backups of the volume "+name+" end", advise(name, fmt.Sprintf("backup: {schedule: %q}", old.Backup.Schedule))+
				", with any further keys of backup from `selfware-node tree "+l.Next.Name+" --file`")
		} else if before[name] == old.Backup && old.Backup.To != "" && after[name].To == "" {
			l.add("the backups of the volume "+name+" no longer go to a repository",
				"keep `to` and `env` in its backup, as in `selfware-node tree "+l.Next.Name+" --file`")
		}
	}
}

func hasVolume(p *tree.Program, name string) bool {
	return slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return v.Name == name })
}

// addLostSites lists the host names and the restrictions that go away.
func (l *riskList) addLostSites() {
	before, after := l.Running.Routes(), l.Next.Routes()
	for _, old := range before {
		if len(listRoutesOfHost(after, old.Host)) == 0 {
			setting := fmt.Sprintf("url: %q", old.URL)
			if old.RedirectTo != "" {
				setting = fmt.Sprintf("redirect_from: %q", old.Host)
			}
			l.add("the host name "+old.Host+" is no longer served", adviseSetting(serviceOf(old), setting))
		}
		if now, isServed := findRoute(after, old.URL); isServed {
			l.addLostRestrictions(old.URL, old, now)
			continue
		}
		// The pages may have moved to another URL of the service, or to its published port.
		successor := site.Route{Address: old.Address}
		for _, now := range after {
			if serviceOf(now) == serviceOf(old) && now.RedirectTo == "" && (successor.Host == "" || now.Path == old.Path) {
				successor = now
			}
		}
		l.addLostRestrictions(old.URL, old, successor)
	}
	for _, now := range after { // a longer path takes requests away from a restricted route
		if old, wasServed := findRoute(before, now.URL); wasServed && now.RedirectTo == "" {
			l.addLostRestrictions(now.URL, old, now)
		}
	}
}

func (l *riskList) addLostRestrictions(u site.URL, old, now site.Route) {
	if old.RedirectTo != "" {
		return
	}
	advise := func(setting string) string {
		if service := l.Services[serviceOf(now)]; service != nil {
			_, port, _ := strings.Cut(now.Address, ":")
			if !service.Settings.Get("x-selfware").Get("ports").Get(port).Get("url").IsNull {
				return "put `" + setting + "` beside the url of the port " + port + " of " + serviceOf(now)
			}
		}
		return adviseSetting(serviceOf(now), setting)
	}
	if limitsAddresses(old) && !limitsAddresses(now) {
		l.add(u.Key()+" loses its list of allowed addresses", advise(`allow: ["`+strings.Join(old.Allow, `", "`)+`"]`))
	}
	if old.BasicAuth != "" && now.BasicAuth == "" {
		l.add(u.Key()+" loses its password", advise("basic_auth: "+old.BasicAuth))
	}
}

func limitsAddresses(r site.Route) bool {
	return len(r.Allow) > 0 && !slices.Contains(r.Allow, "0.0.0.0/0")
}

func serviceOf(r site.Route) string {
	path, _, _ := strings.Cut(r.Address, ":")
	return path[strings.LastIndex(path, "/")+1:]
}

// listRoutesOfHost returns the routes that name a host, or else the routes of its wildcard.
func listRoutesOfHost(routes []site.Route, host string) []site.Route {
	if !slices.ContainsFunc(routes, func(r site.Route) bool { return r.Host == host }) {
		host = site.WildcardOf(host)
	}
	return slices.DeleteFunc(slices.Clone(routes), func(r site.Route) bool { return r.Host != host })
}

// findRoute returns the route that passes the requests for a URL to a service.
func findRoute(routes []site.Route, u site.URL) (found site.Route, ok bool) {
	for _, r := range listRoutesOfHost(routes, u.Host) {
		if r.RedirectTo == "" && r.HasPath(u.Path) && len(r.Path) >= len(found.Path) {
			found = r
		}
	}
	return found, found.Host != ""
}

func (l *riskList) addPublishedPorts(old, now *tree.ChildSpec) {
	if now.Program.Container != nil && !now.Program.HasOwnNetwork() && (old == nil || old.Program.HasOwnNetwork()) {
		l.add("all ports of "+now.ID+" become open on its machine", "remove `network_mode: host`")
	}
	for _, port := range now.Program.Ports {
		isSame := func(p tree.Port) bool { return p.Publish == port.Publish && p.Protocol == port.Protocol }
		if port.Publish == 0 || old != nil && slices.ContainsFunc(old.Program.Ports, isSame) {
			continue
		}
		keys := fmt.Sprintf("listen: %d, optional: true", max(port.Inside, port.Listen))
		if port.Protocol == tree.ProtocolUDP {
			keys += ", protocol: udp"
		}
		remedy := adviseSetting(now.ID, "ports: {"+port.Name+": {"+keys+"}}")
		if len(now.Sites) > 0 { // that entry could replace the port of the url
			remedy = fmt.Sprintf("publish it only as `127.0.0.1:%d:%d`", port.Publish, max(port.Inside, port.Listen))
		}
		l.add(fmt.Sprintf("port %d of %s becomes published on all nodes", port.Publish, now.ID), remedy)
	}
}

func (l *riskList) addSharedVolumes(old, now *tree.ChildSpec) {
	for _, v := range now.Program.Volumes {
		if hasSeveralWriters(now, v.Name) && !hasSeveralWriters(old, v.Name) {
			l.add("several processes of "+now.ID+" begin to share the writable volume "+v.Name+", which would corrupt a database",
				"remove `replicas`, `scale` and `start_first` from "+now.ID)
		}
	}
}

// hasSeveralWriters reports whether two processes of a worker may write to a volume at once, if only during an update.
func hasSeveralWriters(c *tree.ChildSpec, volume string) bool {
	if c == nil || !c.Many() || c.Replicas == 1 && c.Update != nil && c.Update.Order == tree.StopFirst {
		return false
	}
	return slices.ContainsFunc(c.Program.Volumes, func(v tree.Volume) bool { return v.Name == volume && v.Shared && !v.ReadOnly })
}

// OmitListedWarnings removes from a node's answer or note the warnings that ListRisks replaces. Nodes send them for every tree,
// and only as text.
func OmitListedWarnings(answer string) string {
	const warnings = `(^|; )[^;\n]* (no longer asks for a password|is no longer restricted to the addresses in allow|` +
		`will no longer be backed up, and the existing backups stay)`
	return regexp.MustCompile(warnings).ReplaceAllString(answer, "")
}
