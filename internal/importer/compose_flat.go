package importer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file converts a Compose project for apply. The tree is flat: each service is a child of the root, and depends_on
// becomes starts_after. See also compose_flat_checks.go, compose_extension.go and compose_encrypt.go.

// flatTree is the state that only the conversion for apply has.
type flatTree struct {
	composedeploy.Project
	mistakes []string
	unset    []*compose.Value // the values that use a variable which is not set
	// fetchLevel is composedeploy.Options.FetchLevel.
	fetchLevel func() (int, error)
	// replacesTreeFile is set if the running tree does not come from this conversion.
	replacesTreeFile bool
}

func (f *flatTree) addError(format string, args ...any) {
	if text := textutil.BlankUnprintable(fmt.Sprintf(format, args...)); len(f.mistakes) <= spec.MaxErrors && !slices.Contains(f.mistakes, text) {
		f.mistakes = append(f.mistakes, text) // one more than is shown tells joinErrors that there are more
	}
}

func (f *flatTree) joinErrors() error {
	lines := slices.Concat(f.describeUnsetVariables(), f.mistakes)
	if len(lines) == 0 {
		return nil
	}
	if len(lines) > spec.MaxErrors {
		lines = append(lines[:spec.MaxErrors], "there are more errors; correct these first")
	}
	return errors.New(strings.Join(lines, "\n"))
}

// maxUnsetErrors is how many uses of variables that are not set get an error of their own.
const maxUnsetErrors = 5

// describeUnsetVariables returns an error for each use of a variable that is not set, or one error with all their names.
func (f *flatTree) describeUnsetVariables() (lines []string) {
	names := make(map[string]bool)
	for _, v := range f.unset {
		names[v.UnsetVariable] = true
		line := textutil.BlankUnprintable(fmt.Sprintf("${%s} (%s) is not set; add it to .env or to the environment, as `%[1]s=` if it may be empty",
			v.UnsetVariable, formatPosition(v.File, v.Line)))
		if len(lines) <= maxUnsetErrors && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	if len(lines) <= maxUnsetErrors {
		return lines
	}
	return []string{textutil.BlankUnprintable("these variables are not set; add each to .env or to the environment, as `NAME=` if it may be empty: " +
		strings.Join(slices.Sorted(maps.Keys(names)), ", "))}
}

func (p *composeProject) isFlat() bool { return p.flat != nil }

// ConvertProject converts a Compose project to the tree that apply deploys. path and data are as for [Import].
func ConvertProject(path string, data []byte, o composedeploy.Options) (*composedeploy.Project, error) {
	p, err := loadFlatProject(path, data, o.Flags)
	if err == nil && o.FetchRunning != nil {
		if p.flat.Running, err = o.FetchRunning(p.treeName()); err != nil {
			return nil, err
		}
		if p.flat.replacesTreeFile, err = comesFromTreeFile(p.flat.Running, o); err != nil {
			return nil, err
		}
	}
	if err == nil {
		p.flat.fetchLevel = o.FetchLevel
		err = p.convertToFlatTree(o.FindLocalNode)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot use %s:\n  %s", textutil.BlankUnprintable(path), strings.ReplaceAll(err.Error(), "\n", "\n  "))
	}
	return &p.flat.Project, nil
}

// comesFromTreeFile reports whether a running tree was applied from a tree file. The conversion sets per_child unless the
// project turns it off, and that is the only sign in a tree that an older version has deployed.
func comesFromTreeFile(running tree.Spec, o composedeploy.Options) (bool, error) {
	switch {
	case len(running.Children) == 0, running.Update != nil && running.Update.PerChild:
		return false, nil
	case o.FetchIsProject == nil:
		return true, nil
	}
	isProject, err := o.FetchIsProject(running.Name)
	return !isProject, err
}

// loadFlatProject reads the files of a project, and keeps the services that Compose would start.
func loadFlatProject(path string, data []byte, flags compose.Flags) (*composeProject, error) {
	src, err := newSource(path, data, Options{})
	if err != nil {
		return nil, err
	}
	project, err := compose.Load(compose.Input{
		Dir: src.dir, Name: src.name, Text: src.text, ReadFile: src.readFile, LookUpEnv: os.LookupEnv, Flags: flags, UsesClusterFile: true,
	})
	if err != nil {
		return nil, err
	}
	p := &composeProject{Project: project, src: src, d: &draft{name: project.Name}, flat: new(flatTree)}
	p.d.addRemark("Imported from %s (compose).", cmp.Or(strings.Join(project.Files, ", "), "standard input"))
	p.flat.Compose, p.flat.File, p.flat.Dir, p.flat.Flags = project, path, src.dir, flags
	p.keepEnabledServices()
	p.checkLoadedProject(flags)
	return p, p.flat.joinErrors()
}

// keepEnabledServices removes the services whose profiles are not active, the jobs if ignore has that key, and the dependencies
// on them.
func (p *composeProject) keepEnabledServices() {
	isEnabled := make(map[string]bool)
	p.flat.Services = make(map[string]*compose.Service)
	for _, s := range p.Services {
		s.IsEnabled = s.IsEnabled && !(s.IsJob && listIgnoredKeys(p.Other).coversKey("jobs"))
		isEnabled[s.Name] = s.IsEnabled
		p.flat.Services[toIdentifier(s.Name)] = s
	}
	p.Services = slices.DeleteFunc(p.Services, func(s *compose.Service) bool { return !s.IsEnabled })
	for _, s := range p.Services {
		for _, on := range s.Dependencies {
			if _, exists := isEnabled[on.Service]; !exists && on.Options.Get("required").Text != "false" {
				p.flat.addError("%s: %s: there is no such service", s.Name, describeComposeItem(on.From.Key, on.Service, on.From))
			}
		}
		s.Dependencies = slices.DeleteFunc(s.Dependencies, func(on compose.Dependency) bool { return !isEnabled[on.Service] })
	}
}

// planData decides which mounts of the project are data.
func (p *composeProject) planData() (*composedata.Plan, error) {
	if p.isFlat() {
		return composedata.NewRepeatable(p.Project, p.src.dir, composedeploy.ProgramsByService(p.flat.Running))
	}
	return composedata.New(p.Project, p.src.dir)
}

func (p *composeProject) convertToFlatTree(findNode func() (string, error)) (err error) {
	if err := cmp.Or(p.convertServices(), p.src.checkSizeLimits()); err != nil {
		return err
	}
	if err := p.d.validateChildren(); err != nil {
		return err
	}
	p.writeRootKeys()
	p.recordVolumeNames()
	for _, s := range p.services {
		s.collectNotes()
		if s.c.leftOutBecause == "" {
			s.writeStartConditions()
			s.writeEncryptedValues()
			s.applyExtension()
			s.pinFlatService(findNode)
			s.allowImageCheck()
		}
	}
	p.collectProjectNotes()
	if err := p.flat.joinErrors(); err != nil {
		return err
	}
	written := p.d.render()
	p.flat.Text, p.flat.Data = written.String(), p.data
	p.flat.Tree, err = spec.Parse("", []byte(p.flat.Text))
	if refused, isRefused := errors.AsType[spec.Errors](err); isRefused {
		p.explainRefusals(refused, written)
	}
	p.checkPortsOfURLs()
	p.checkDatabasesRunOnce()
	if p.flat.replacesTreeFile {
		p.checkEditsAreKept(p.flat.Running.Children)
	}
	p.listBuilds()
	p.listMentions()
	return cmp.Or(p.flat.joinErrors(), err)
}

// listBuilds lists the images to build, each after those of the services that it depends on.
func (p *composeProject) listBuilds() {
	for _, c := range p.d.children {
		s := p.services[slices.IndexFunc(p.services, func(s *composeService) bool { return s.c == c })]
		if s.HasBuild {
			p.flat.Builds = append(p.flat.Builds, composedeploy.Build{Service: s.Service, Image: p.taggedImageName(s.Service)})
		}
	}
}

// noteFlatDependency makes the service other a migration if the dependency waits for its exit.
func (s *composeService) noteFlatDependency(on compose.Dependency, other *composeService) {
	if startConditions[on.Condition] == "" {
		s.p.flat.addError("%s: %s: write %s, %s or %s", s.Name, describeComposeItem("condition", on.Condition, on.Options),
			compose.ConditionStarted, compose.ConditionHealthy, compose.ConditionCompleted)
	}
	if on.Condition == compose.ConditionCompleted {
		other.convertToMigration()
	}
}

// startConditions has the value in starts_after for each condition of depends_on.
var startConditions = map[string]string{compose.ConditionStarted: "started", compose.ConditionHealthy: "ready", compose.ConditionCompleted: "finished"}

func (s *composeService) writeStartConditions() {
	for _, on := range s.Dependencies {
		if other := s.p.byName[on.Service]; other.c.leftOutBecause == "" && !s.isJob() && !other.isJob() && !s.c.dormant && !other.c.dormant {
			s.c.setKey("starts_after."+other.c.id, startConditions[on.Condition], s.peekSetting(on.From.Key))
		}
	}
}

// asksForSecondProcess reports whether the user has said that two processes of the service may run at once.
func (s *composeService) asksForSecondProcess() bool {
	own := s.extension()
	return !own.Get("replicas").IsNull || own.Get("update").Get("order").Text == string(tree.StartFirst) ||
		s.peekSetting("deploy.update_config.order").textOrEmpty() == "start-first"
}

// mustShareVolume reports whether a volume that only this service has must be shared, so that a second process can have it too.
func (s *composeService) mustShareVolume(m composedata.Mount) bool {
	isAnonymous := m.Volume.Path == "" && m.Volume.DockerName == ""
	replicas, _ := parseCount(cmp.Or(s.extension().Get("replicas").Text, s.peekSetting("scale", "deploy.replicas").textOrEmpty()))
	return s.p.isFlat() && (m.IsReadOnly || s.asksForSecondProcess()) && !(isAnonymous && replicas > 1)
}

// chooseUpdateOrder gives replicas: 1 to a service whose new version starts before its old version stops. A database
// or a cache starts first only on request, because its two processes would have different data.
func (s *composeService) chooseUpdateOrder() {
	own := s.extension()
	if !s.p.isFlat() || s.c.valueOf("replicas")+s.c.valueOf("each_node") != "" || s.mustFinish {
		return
	}
	isPublic := len(s.routes) > 0 || s.hasOwnURL() || slices.ContainsFunc(s.Ports, func(p compose.Port) bool { return p.Published != 0 }) ||
		slices.ContainsFunc(own.Get("ports").Items, func(port *compose.Value) bool { return !port.Get("publish").IsNull })
	writesFiles := slices.ContainsFunc(s.p.data.Mounts[s.Name], func(m composedata.Mount) bool {
		return !m.IsReadOnly && (m.Kind == composedata.Data || m.Kind == composedata.Host)
	})
	mustBeAlone := s.usesHostNetwork() || s.IsJob || s.c.valueOf("move_after") == "never" || slices.ContainsFunc(own.Items, func(v *compose.Value) bool {
		return slices.Contains([]string{"volumes", "mounts", "exclusive", "each_node", "schedule", "network"}, v.Key)
	})
	switch {
	case s.asksForSecondProcess():
		s.c.setKey("replicas", "1", nil)
	case !isPublic || writesFiles || mustBeAlone:
	case !composedeploy.RunsDatabase(s.Service):
		s.c.setKey("replicas", "1", nil)
	case s.needsOneReplica():
		s.c.setKey("replicas", "1", nil)
		s.c.setKey("update.order", string(tree.StopFirst), nil)
	}
}

// needsOneReplica reports whether the service's x-selfware has a key that a single worker cannot have, or whether the service
// runs as one replica. To make that a single worker would restart it, and a cache would lose its data.
func (s *composeService) needsOneReplica() bool {
	own, running := s.extension(), s.findRunningChild()
	isForInstances := func(v *compose.Value) bool { return !slices.Contains([]string{"how", "order", "deadline"}, v.Key) }
	hasInstanceKey := !own.Get("spread").IsNull || !own.Get("rebalance").IsNull || slices.ContainsFunc(own.Get("update").Items, isForInstances)
	return hasInstanceKey || running != nil && running.Replicas == 1
}

// listWrittenTexts returns the commands and variables of the service as the Compose files have them. A wrong value in .env
// then changes only the services that use the value.
func (s *composeService) listWrittenTexts() (texts []string) {
	for _, key := range []string{"entrypoint", "command", "healthcheck", "links", "environment"} {
		for v := range s.Settings.Get(key).All() {
			texts = append(texts, cmp.Or(v.Template, v.Text))
		}
	}
	return texts
}

// addFlatSecret records where apply finds the value of a secret, unless the secret is external.
func (s *composeService) addFlatSecret(name string, secret compose.FileGrant) {
	if s.p.isFlat() && secret.File+secret.Variable != "" {
		s.p.flat.Secrets = append(s.p.flat.Secrets, composedeploy.Secret{Name: name, File: secret.File, Variable: secret.Variable})
	}
}
