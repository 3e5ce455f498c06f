package importer

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/compose/composeroute"
	"github.com/selfware/selfware/spec"
)

// Package compose reads and merges the files. This file, and the others whose names begin with compose,
// convert its services into children.

var composeReasons = []skipReason{
	{"image build platform pull_*", "the service has no image, so its command runs on the machine itself"},
	{"ports expose network* *links dns* extra_hosts hostname domainname mac_address deploy.endpoint_mode",
		"programs use the network of their machine: ports are not mapped, and service names are not host names"},
	{"volume* tmpfs configs devices gpus shm_size storage_opt", "programs see the files of their machine"},
	{"secrets credential_spec", useSecrets},
	{"read_only", "use the key writes to list the paths that the program may change"},
	{"cap_add cap_drop privileged", "use the key capabilities to list all capabilities of the program"},
	{"group_add", "the program has the groups of its user"},
	{"tty stdin_open", noTerminal},
	{"logging* attach", nodeKeepsLog},
	{"init", "the node reaps processes, and signals the whole group"},
	{"cpu* mem* oom_* blkio_config* deploy.resources*", "the key limits has no equivalent"},
	{"deploy.placement*", "see needs, nodes and spread"},
	{"deploy.update_config* deploy.rollback_config", "see update"},
	{"healthcheck* deploy.restart_policy* deploy.mode deploy.replicas scale restart", "it has no effect with the other settings, or no equivalent"},
	{"cgroup* container_name device_cgroup_rules ipc isolation pid runtime security_opt sysctls userns_mode uts use_api_socket",
		"there is no container"},
	{"version annotations label* deploy.labels develop models provider x-*", "it only affects compose itself"},
	{"pre_start.per_replica", "a step runs before each start of each replica; to run it once, " + useMigration},
	{"pre_start.*", "a step runs with the image and the settings of its service; to give it its own, " + useMigration},
	{"post_start.* pre_stop.*", "a hook runs with the user, folder and environment of its child"},
}

func fromCompose(src *source, d *draft) error {
	project, err := compose.Load(compose.Input{Dir: src.dir, Name: src.name, Text: src.text, ReadFile: src.readFile, LookUpEnv: os.LookupEnv})
	if err != nil {
		return err
	}
	p := &composeProject{Project: project, src: src, d: d}
	if err := p.convertServices(); err != nil {
		return err
	}
	for _, s := range p.services {
		s.writeEncryptedValues()
	}
	return nil
}

func (p *composeProject) convertServices() (err error) {
	project, src, d := p.Project, p.src, p.d
	if len(project.Services) > maxPrograms {
		return errTooManyPrograms
	}
	d.name = cmp.Or(project.Name, d.name)
	d.remarks = append(d.remarks, project.Remarks...)
	d.noteComposeProblems(project)
	p.byName, p.machinePorts = make(map[string]*composeService), make(map[string]*composeService)
	p.privateFiles = listPrivateFiles(project, src.dir)
	if p.data, err = p.planData(); err != nil {
		return err
	}
	d.data, p.networks = p.data, composeroute.ReadNetworks(project)
	for _, service := range project.Services {
		s := &composeService{Service: service, section: sectionFromCompose("", service.Settings), p: p, c: &child{id: service.Name, isPortable: p.isFlat()}}
		s.convertToChild()
		if err := src.checkSizeLimits(); err != nil {
			return err
		}
		p.services, p.byName[s.Name] = append(p.services, s), s
	}
	p.noteTopLevelKeys()
	p.noteLostHostNames()
	for _, s := range p.services {
		if err := s.addAfterDependencies(); err != nil {
			return err
		}
	}
	p.checkAllKeys()
	return p.groupIntoStagesAndConnect()
}

// noteComposeProblems notes what could not be read. It also warns, unless Compose would do the same.
func (d *draft) noteComposeProblems(project *compose.Project) {
	for _, problem := range project.Problems {
		if problem.IsHarmless {
			d.noteSkipped(problem.What, problem.Why)
		} else {
			d.warnOfSkipped("", problem.What, problem.Why)
		}
	}
	for _, name := range project.MissingVariables {
		d.addWarning("${%s} is required, but has no value, so it is empty in the tree file; set it in .env or in the environment, and import again", name)
	}
}

// composeProject is a project that is being converted.
type composeProject struct {
	*compose.Project
	src      *source
	d        *draft
	services []*composeService
	byName   map[string]*composeService
	flat     *flatTree // nil unless the project is converted for apply

	// The following fields are used for children with images.
	data         *composedata.Plan
	privateFiles []string                   // the files that may have passwords, sorted
	machinePorts map[string]*composeService // the service that publishes a port, by "80/tcp"
	portCount    int                        // of all children
	steps        []string                   // what the user must do before the tree is applied
	scannedBytes int                        // counts the work of the search for host names in files

	networks  map[string]composeroute.Attachment // by the name of the service
	userLists []composeroute.Users               // those that have a secret

	hostNameOwners map[string]string // see ownerOfHostName
}

// noteTopLevelKeys notes the top-level keys that no service has used.
func (p *composeProject) noteTopLevelKeys() {
	other := sectionFromCompose("", p.Other)
	if p.hasImages() {
		other.takeMatchingKeys("version volumes networks secrets configs x-*")
	}
	other.noteUntakenSettings(&p.d.notes, composeReasons)
}

// treeName returns the name that the tree will have.
func (p *composeProject) treeName() string { return cmp.Or(p.src.Name, toIdentifier(p.d.name)) }

// composeService converts a service into one child.
type composeService struct {
	*compose.Service
	*section
	p              *composeProject
	c              *child
	visited, added bool
	mustFinish     bool // another service waits until this service has exited successfully
	isDependency   bool
	mentionedBy    []*composeService // the services that have one of its host names in their settings or files
	laterStages    int               // the number of stages after its own stage
	unsetVariables []string          // those of environment that have no value, not even from the caller
	// inferredPorts has the ports of this service that any service mentions, as in db:5433.
	inferredPorts map[int]bool
	routes        []*routeGroup // that a proxy has to this service
	outside       outsideValues
	hookSettings  []*setting // the keys of all its hooks
	mistakenKeys  []string   // those that checkAllKeys has refused
	// scratchEntries has the converted items of scratch, by their paths.
	scratchEntries map[string]*yamlEntry
}

// flattenedKeys are the maps whose items are settings of their own, such as deploy.replicas.
var flattenedKeys = []string{
	"healthcheck", "logging", "blkio_config", "deploy", "deploy.restart_policy", "deploy.update_config", "deploy.placement",
	"deploy.resources", "deploy.resources.limits", "deploy.resources.reservations",
}

// sectionFromCompose makes a section from a map, with a prefix before each key.
func sectionFromCompose(prefix string, v *compose.Value) *section {
	sec := new(section)
	var nested []*setting
	for _, item := range v.Items {
		s := &setting{Value: *toSpecValue(item), file: item.File, origin: item, hasOutsideText: item.HasOutsideText()}
		s.Key = prefix + s.Key
		s.isPrivate = s.hasOutsideText && slices.Contains([]string{"command", "entrypoint", "test"}, item.Key)
		if item.IsMap && slices.Contains(flattenedKeys, s.Key) {
			s.taken = true
			nested = append(nested, sectionFromCompose(s.Key+".", item).settings...)
		}
		sec.settings = append(sec.settings, s)
	}
	sec.settings = append(sec.settings, nested...)
	return sec
}

func toSpecValue(v *compose.Value) *spec.Value {
	converted := &spec.Value{Key: v.Key, Line: v.Line, Text: v.Text, IsList: v.IsList, IsMap: v.IsMap, IsNull: v.IsNull}
	for _, item := range v.Items {
		converted.Items = append(converted.Items, toSpecValue(item))
	}
	return converted
}

// addAfterDependencies adds the service to the tree, after the services that it depends on.
func (s *composeService) addAfterDependencies() error {
	if s.added {
		return nil
	}
	if s.visited {
		return fmt.Errorf("the service %q (%s) depends on itself, through depends_on", s.Name, formatPosition(s.Settings.File, s.Settings.Line))
	}
	s.visited = true
	for _, on := range s.Dependencies {
		key, other := on.From.Key, s.p.byName[on.Service]
		what := fmt.Sprintf("%s=%s (%s)", key, textutil.Shorten(on.Service, maxQuoted), formatPosition(on.From.File, on.From.Line))
		switch {
		case other == nil:
			s.c.noteSkipped(what, fmt.Sprintf("there is no service %q", textutil.Shorten(on.Service, maxQuoted)))
			continue
		case other.IsJob:
			s.refuseDependencyOnJob(on)
			continue
		case s.IsEnabled && !other.IsEnabled:
			s.c.noteSkipped(what, "no profile of that service is active, so this child does not wait for it")
			continue
		}
		if err := other.addAfterDependencies(); err != nil {
			return err
		}
		if s.p.isFlat() {
			s.noteFlatDependency(on, other)
		} else {
			s.noteDependencyInStages(on, other)
		}
	}
	s.added = true
	s.p.d.children = append(s.p.d.children, s.c)
	return nil
}

func (s *composeService) convertToChild() {
	if s.Err != nil {
		s.c.leftOutBecause = s.Err.Error()
	}
	s.takeSetting("extends", "depends_on")
	if s.Image != "" || s.HasBuild {
		s.convertAsImage()
	} else {
		s.convertProcess()
		s.convertReplicas()
	}
	if profiles := s.takeSetting("profiles"); !s.IsEnabled {
		s.c.dormant = true
		s.c.addRemark("%v: it only runs on demand.", profiles)
	}
	s.convertHealthcheck()
	s.convertRestartPolicy()
	s.convertPlacement()
	s.convertTriggers()
	if s.c.hasImage() {
		s.warnOfDifferences()
		s.applyKeyRules(s.section)
		s.c.escapeVariables()
	}
	s.noteUntakenSettings(&s.c.notes, composeReasons)
}

// dropZerosOfHealthcheck removes the numbers that are 0, which stand for the defaults.
func (s *composeService) dropZerosOfHealthcheck() {
	s.settings = slices.DeleteFunc(s.settings, func(from *setting) bool {
		return matchesRegexp(`^healthcheck\.(interval|timeout|retries|start_interval)$`, from.Key) && matchesRegexp(`^(0[.0]*[a-zµ]*)+$`, from.Text)
	})
}

// convertHealthcheck turns the healthcheck into a readiness check, since compose does not restart
// unhealthy containers.
func (s *composeService) convertHealthcheck() {
	s.dropZerosOfHealthcheck()
	test := s.peekSetting("healthcheck.test")
	s.hideOutsideText(test)
	argv := s.encryptWords(test.itemTexts(), s.Settings.Get("healthcheck").Get("test"))
	switch {
	case s.takeEnabled("healthcheck.disable") || len(argv) == 0:
		return
	case test.Text != "":
		argv = shellCommand(argv[0])
	case argv[0] == "CMD-SHELL":
		argv = s.shellTestCommand(argv[1:])
	case argv[0] == "CMD":
		argv = argv[1:]
	case argv[0] == "NONE":
		return
	default:
		s.c.refuseKey("healthcheck.test", test.origin, "write a string, or a list that begins with CMD, CMD-SHELL or NONE")
		return
	}
	c := s.c
	c.setKey("readiness.exec", yamlList(argv), s.takeSetting("healthcheck.test"))
	c.setFromSetting("readiness.interval", s.takeSetting("healthcheck.interval"), asSeconds)
	c.setKey("readiness.timeout", "30s", nil)
	c.setFromSetting("readiness.timeout", s.takeSetting("healthcheck.timeout"), asSeconds)
	c.setFromSetting("readiness.failure_threshold", s.takeSetting("healthcheck.retries"), asCount)
	if c.hasImage() {
		s.addStartupCheck()
	}
	c.addRemark("As before, a failing health check does not restart the program. Use liveness if it should.")
}

func (s *composeService) convertRestartPolicy() {
	const policy = "deploy.restart_policy."
	c, from := s.c, s.takeSetting(policy+"condition")
	if from == nil {
		from = s.takeSetting("restart")
	}
	when, attempts, _ := strings.Cut(from.textOrEmpty(), ":")
	switch {
	case matchesRegexp(`^(always|unless-stopped|any)$`, when) || from == nil && s.peekSetting("deploy.restart_policy") != nil:
		c.setKey("restart_type", "permanent", from)
	case when == "on-failure":
		c.setKey("restart_type", "transient", from)
	case c.hasImage() && from == nil: // a temporary child would not even survive the loss of its node
		c.setKey("restart_type", "transient", nil)
	case c.hasImage() && matchesRegexp(`^(no|none|false)$`, when):
		c.stayDownAfterExit()
		return
	default:
		if from != nil && !matchesRegexp(`^(no|none|false)$`, when) {
			c.noteBadValue(from, badValue+", so the service is never restarted; write always, unless-stopped, on-failure or \"no\", in lower case")
		}
		c.setKey("restart_type", "temporary", from)
		return
	}
	if delay, ok := parseSetting(c, s.takeSetting(policy+"delay"), parseSeconds); ok {
		c.backoff = fixedBackoff(delay)
	}
	if attempts != "" {
		c.setFromSetting("max_restarts", from, func(string) (string, bool) { return asCount(attempts) })
	}
	c.setFromSetting("max_restarts", s.takeSetting(policy+"max_attempts"), asCount)
	if cmp.Or(c.valueOf("max_restarts"), "0") == "0" {
		c.setKey("max_restarts", "", nil)
	} else {
		c.setKey("on_exhausted", "give_up", nil)
	}
}

func (s *composeService) convertReplicas() {
	const update = "deploy.update_config."
	c := s.c
	s.takeIfMatches("deploy.mode", "replicated")
	if s.takeIfMatches("deploy.mode", "global") {
		c.setKey("each_node", "true", s.peekSetting("deploy.mode"))
	} else {
		from := s.takeSetting("scale", "deploy.replicas")
		c.setReplicas(parseSettingOr(c, from, parseCount, 1), from)
	}
	if c.valueOf("replicas") != "" && s.takeIfMatches("deploy.placement.max_replicas_per_node", "1") {
		c.setKey("spread", "strict", nil)
	}
	hasInstances := c.valueOf("replicas")+c.valueOf("each_node") != ""
	if s.takeIfMatches(update+"order", "start-first") {
		c.setKey("update.order", "start_first", s.peekSetting(update+"order"))
		hasInstances = true // a single worker that starts first has one replica
	} else if s.takeIfMatches(update+"order", "stop-first") {
		c.setKey("update.order", "stop_first", s.peekSetting(update+"order"))
	}
	if hasInstances {
		c.setFromSetting("update.parallel", s.takeSetting(update+"parallelism"), asCount)
		c.setFromSetting("update.min_ready", s.takeSetting(update+"monitor"), asSeconds)
		if s.takeIfMatches(update+"failure_action", "rollback") {
			c.setKey("update.auto_revert", "true", s.peekSetting(update+"failure_action"))
		} else if s.takeIfMatches(update+"failure_action", "pause") {
			c.setKey("update.auto_revert", "false", s.peekSetting(update+"failure_action"))
		}
	}
}

func (s *composeService) convertPlacement() {
	s.c.setFromSetting("cpu", s.takeSetting("deploy.resources.reservations.cpus"), asCores)
	s.c.setFromSetting("memory", s.takeSetting("mem_reservation", "deploy.resources.reservations.memory"), asBytes)
	from := s.takeSetting("deploy.placement.constraints")
	for _, v := range from.listItems() {
		var key, value string
		if m := cachedRegexp(`^\s*([^\s=!]+)\s*==\s*(.*\S)\s*$`).FindStringSubmatch(v.Text); m != nil {
			key, value = m[1], m[2]
		}
		switch label, isLabel := strings.CutPrefix(key, "node.labels."); {
		case isLabel && label != "":
			s.c.setKey("needs."+label, yamlQuote(value), from)
		case key == "node.hostname" && s.c.valueOf("nodes") == "":
			s.c.pinToNodes(value)
			s.c.findKey("nodes").from, s.c.findKey("move_after").from = from, from
		case key == "node.platform.os" && strings.EqualFold(value, "linux"):
		default:
			s.c.noteBadValue(&setting{Key: from.Key, Text: v.Text, Line: v.Line, file: from.file},
				"a constraint can only require one node.hostname, or a value in node.labels; give the nodes a label for it")
		}
	}
}
