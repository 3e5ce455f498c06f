package api

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/profiles"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file says which sites and published ports pause during an update, because no process serves them for a while.

// pauseFinder walks a tree file that has not been applied yet.
type pauseFinder struct {
	hasServiceRules bool
	profile         string
	restarts        map[string]bool // the paths of the children that the file restarts
	sizes           map[string]int  // the number of instances of the children that an operator has scaled
	notes           []applynote.Note
}

// pauseNotes returns a note for each child with a URL or a published port that stops before its successor starts.
func (s *Server) pauseNotes(v fsm.View, next *tree.Spec) []applynote.Note {
	t := v.Tree(next.Name)
	if t == nil || len(t.Routes()) == 0 && !slices.ContainsFunc(next.Addresses(), func(a tree.Address) bool { return a.Publish != 0 }) {
		return nil
	}
	return findPauses(new(t.Spec()), next, t.Scaled(), profileOrDefault(s.cfg.Self.Profile))
}

func findPauses(old, next *tree.Spec, scaled []tree.Scaled, profile string) []applynote.Note {
	f := pauseFinder{hasServiceRules: next.HasServiceRules(), profile: profile, restarts: make(map[string]bool), sizes: make(map[string]int)}
	for _, change := range spec.Diff(old, next) {
		f.restarts[change.Path] = change.Effect == spec.Restarts || change.Effect == spec.InTurn
	}
	shape := tree.Shape{Scaled: make(map[string]tree.Scaled)}
	for _, s := range scaled {
		if size, holds := s.Holds(next); holds {
			shape.Scaled[s.Path], f.sizes[s.Path] = s, size
		}
	}
	f.visitChildren(next.Name, shape.WithScaledWorkers(*next).Children, next.Update, next.Exclusive)
	if more := len(f.notes) - maxPortNotes; more > 0 {
		return append(f.notes[:maxPortNotes], applynote.Note{Code: applynote.Pause, Text: fmt.Sprintf("%d more will pause", more)})
	}
	return f.notes
}

func (f *pauseFinder) visitChildren(parent string, children []tree.ChildSpec, policy *tree.UpdatePolicy, exclusive bool) {
	for i := range children {
		c, path := &children[i], parent+"/"+children[i].ID
		if c.Supervisor != nil {
			f.visitChildren(path, c.Children, cmp.Or(c.Supervisor.Update, policy), exclusive || c.Exclusive)
			continue
		}
		name, port := findPublicPort(c)
		if name == "" || !f.restarts[path] {
			continue
		}
		if advice := f.adviseAgainstPause(path, c, port, policy, exclusive); advice.text != "" {
			const format = "%s will pause, because %s stops before its new version starts, and requests fail after waiting %v"
			f.notes = append(f.notes, advice.toNote(path, fmt.Sprintf(format, name, path, f.holdInUpdate(port))))
		}
	}
}

// holdInUpdate returns how long a request to a port waits during an update.
func (f *pauseFinder) holdInUpdate(port tree.Port) time.Duration {
	if port.HoldForUpdate {
		return tree.MaxHold
	}
	return cmp.Or(port.Hold, profiles.Hold(decide.TimesOf(gossip.Profile(f.profile))))
}

// findPublicPort returns the first URL of a worker and its port, or else its first published port that holds connections.
// The name is empty if there is neither.
func findPublicPort(c *tree.ChildSpec) (name string, port tree.Port) {
	for _, p := range c.Program.Ports {
		if len(c.Sites) > 0 && c.Sites[0].Port == p.Name {
			return c.Sites[0].URLs[0], p
		}
		if name == "" && p.Publish != 0 && p.Protocol != tree.ProtocolUDP {
			name, port = fmt.Sprint("port ", p.Publish), p
		}
	}
	return name, port
}

// pauseAdvice says how to avoid a pause.
type pauseAdvice struct {
	text string
	// composeText is set if a Compose file needs other keys than text names.
	composeText string
	// addsReplicas is set if text advises replicas: 1. The deploy of a Compose project has its own advice for that case.
	addsReplicas bool
}

// adviseUpdateSetting advises one setting below the key update.
func adviseUpdateSetting(setting string) pauseAdvice {
	const opening = "to avoid that, give it "
	return pauseAdvice{text: opening + "`update: {" + setting + "}`", composeText: opening + "`x-selfware: {update: {" + setting + "}}`"}
}

// toNote returns the note about the child at path. fact describes its pause.
func (a pauseAdvice) toNote(path, fact string) applynote.Note {
	note := applynote.Note{Code: applynote.Pause, Path: path, Text: fact + ": " + a.text}
	switch {
	case a.addsReplicas:
		note.ComposeText = fact
	case a.composeText != "":
		note.ComposeText = fact + ": " + a.composeText
	}
	return note
}

const sharingAdvice = "if two processes may use its volumes at once (a database server may not), give them `shared: true` and the child `replicas: 1`"

// adviseAgainstPause says how to keep the worker c available during an update. The advice is empty if c stays available.
func (f *pauseFinder) adviseAgainstPause(path string, c *tree.ChildSpec, port tree.Port, policy *tree.UpdatePolicy, exclusive bool) pauseAdvice {
	size := countInstances(c, path, f.sizes)
	if c.Many() {
		policy = cmp.Or(c.Update, policy)
	}
	startsFirst := policy != nil && (policy.Order == tree.StartFirst || policy.Order == "" && f.hasServiceRules)
	switch conflict := c.StartFirstConflict(exclusive); {
	case size == 0, c.Many() && startsFirst && conflict == "", policy != nil && (c.EachNode || size > policy.Parallel):
		return pauseAdvice{}
	case size > 1, c.EachNode:
		return adviseUpdateSetting("parallel: 1")
	case conflict == "volumes" && port.HoldForUpdate:
		return pauseAdvice{text: sharingAdvice, addsReplicas: true}
	case conflict == "volumes":
		return pauseAdvice{text: sharingAdvice + ", or else raise the port's `hold`", addsReplicas: true}
	case conflict != "" && port.HoldForUpdate:
		return pauseAdvice{text: "`" + conflict + "` rules out a second process"}
	case conflict != "":
		return pauseAdvice{text: "`" + conflict + "` rules out a second process, so raise the port's `hold` if the start takes longer"}
	case c.Many():
		return adviseUpdateSetting("order: start_first")
	case startsFirst:
		return pauseAdvice{text: "to avoid that, give it `replicas: 1` if two of its processes may run at once", addsReplicas: true}
	}
	return pauseAdvice{text: "to avoid that, give it `replicas: 1` and `update: {order: start_first}` if two of its processes may run at once", addsReplicas: true}
}

// countInstances returns how many instances the child at path has. sizes has the sizes that operators have set, by path.
func countInstances(c *tree.ChildSpec, path string, sizes map[string]int) int {
	if size, isScaled := sizes[path]; isScaled {
		return size
	}
	if c.Pool != nil {
		return c.Pool.Size
	}
	return max(1, c.Replicas)
}
