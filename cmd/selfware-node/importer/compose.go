package importer

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/selfware/selfware/spec"
)

var composeReasons = []skipReason{
	{"image build platform pull_*", "the command runs on the machine itself, without the files and the ENTRYPOINT of the image"},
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
	{"depends_on.*", "a child always waits for the children listed before it, and restarts with them"},
	{"include", "import each file by itself"},
	{"jobs", "write a child with a schedule for each of these jobs"},
	{"cgroup* container_name device_cgroup_rules ipc isolation pid runtime security_opt sysctls userns_mode uts use_api_socket",
		"there is no container"},
	{"version annotations label* deploy.labels develop models provider x-*", "it only affects compose itself"},
	{"pre_start.* post_start.* pre_stop.*", "a hook runs with the user, folder and environment of its child"},
}

func fromCompose(src *source, d *draft) error {
	p := &composeProject{src: src, d: d, dotenv: src.readDotenv(&d.notes)}
	root, err := p.loadWithOverride()
	if err != nil {
		return err
	}
	top := sectionFromMap("", root)
	d.name = cmp.Or(top.takeSetting("name").textOrEmpty(), d.name)
	all := top.takeSetting("services")
	if all == nil || !all.IsMap {
		return errors.New("it has no map of services")
	}
	var services []*composeService
	for _, v := range all.Items {
		if len(services) == maxPrograms {
			return errTooManyPrograms
		}
		c := &child{id: v.Key}
		extended, err := p.resolveExtends(v, root, src.dir, 0)
		if err != nil {
			c.excludeFromTree("extends", err.Error())
		}
		if err := src.checkSizeLimits(); err != nil {
			return err
		}
		s := &composeService{section: sectionFromMap("", cmp.Or(extended, v)), p: p, c: c}
		s.convert()
		services = append(services, s)
	}
	top.noteUntakenSettings(&d.notes, composeReasons)
	return p.addInDependencyOrder(services)
}

// addInDependencyOrder adds the services to the tree, each after the services that it depends on.
func (p *composeProject) addInDependencyOrder(services []*composeService) error {
	byName := make(map[string]*composeService)
	for _, s := range services {
		byName[s.name] = s
	}
	for _, s := range services {
		if err := s.addAfterDependencies(byName); err != nil {
			return err
		}
	}
	return nil
}

// composeService converts a service into one child.
type composeService struct {
	*section
	p              *composeProject
	c              *child
	container      string // the container's name, if the service stays in a container
	visited, added bool
}

func (s *composeService) addAfterDependencies(byName map[string]*composeService) error {
	if s.added {
		return nil
	}
	if s.visited {
		return fmt.Errorf("the service %q depends on itself, through depends_on", s.name)
	}
	s.visited = true
	for _, on := range s.peekSetting("depends_on").listItems() {
		other := byName[on.Key]
		if other == nil {
			s.c.noteSkipped(s.peekSetting("depends_on"), fmt.Sprintf("there is no service %q", on.Key))
			continue
		}
		if err := other.addAfterDependencies(byName); err != nil {
			return err
		}
		how := sectionFromMap("depends_on.", on)
		other.c.awaited = true
		if how.takeSetting("depends_on.condition").textOrEmpty() == "service_completed_successfully" {
			other.c.mustFinishFirst()
		}
		how.noteUntakenSettings(&s.c.notes, composeReasons)
		s.c.addRemark("depends_on: it comes after %s.", on.Key)
	}
	s.added = true
	s.p.d.children = append(s.p.d.children, s.c)
	return nil
}

func (s *composeService) convert() {
	s.takeSetting("extends", "depends_on")
	s.flattenMaps("healthcheck", "logging", "blkio_config", "deploy", "deploy.restart_policy", "deploy.update_config", "deploy.placement",
		"deploy.resources", "deploy.resources.limits", "deploy.resources.reservations")
	reasons := composeReasons
	argv := append(s.c.commandWords(s.peekSetting("entrypoint")), s.c.commandWords(s.peekSetting("command"))...)
	switch {
	case len(argv) > 0 && !strings.HasPrefix(argv[0], "-"):
		s.c.setKey("run", yamlList(argv), s.takeSetting("entrypoint", "command"))
		s.convertProcess()
		s.convertReplicas()
	case s.peekSetting("image", "build") != nil:
		s.convertAsContainer()
		reasons = []skipReason{{"scale deploy.replicas deploy.mode deploy.update_config*", "there is one container"}, {"*", "compose reads it from its own file"}}
	default:
		s.c.leftOutBecause = cmp.Or(s.c.leftOutBecause, "it has neither a command nor an image")
	}
	if profiles := s.takeSetting("profiles"); profiles != nil {
		s.c.dormant = true
		s.c.addRemark("%v: it only runs on demand.", profiles)
	}
	s.convertHealthcheck()
	s.convertRestartPolicy()
	s.convertPlacement()
	s.noteUntakenSettings(&s.c.notes, reasons)
}

// convertAsContainer converts a service whose program only its image knows. The container is not a
// process of the child, so hooks make sure that it stops.
func (s *composeService) convertAsContainer() {
	c := s.c
	s.container = "selfware-" + toIdentifier(cmp.Or(s.p.src.Name, s.p.d.name)) + "-" + toIdentifier(s.name)
	argv := []string{"docker", "compose"}
	if _, err := exec.LookPath("docker-compose"); err == nil {
		argv = []string{"docker-compose"}
	}
	for _, file := range s.p.files {
		argv = append(argv, "-f", file)
	}
	c.setKey("run", yamlList(append(argv, "run", "--rm", "-T", "--no-deps", "--service-ports", "--use-aliases", "--name", s.container, s.name)), nil)
	c.setKey("dir", yamlQuote(s.p.src.dir), nil)
	grace := parseSettingOr(c, s.takeSetting("stop_grace_period"), parseSeconds, 10*time.Second)
	remove := hook{argv: []string{"docker", "rm", "-f", s.container}, ignoreFailure: true}
	stop := hook{argv: []string{"docker", "stop", "-t", fmt.Sprintf("%.0f", grace.Seconds()), s.container}, timeout: grace + 10*time.Second}
	c.appendToList("before_start", remove.String(), nil)
	c.appendToList("before_stop", stop.String(), s.peekSetting("stop_grace_period"))
	c.appendToList("after_stop", remove.String(), nil)
	c.addRemark("The service has no command, so it still runs in a container. The node needs Docker and the compose file.")
	c.addRemark("Programs outside of containers reach it by its published ports only.")
	c.addRemark("To run it on the machine itself, give the service a command and import it again.")
}

// convertHealthcheck turns the healthcheck into a readiness check, since compose does not restart
// unhealthy containers.
func (s *composeService) convertHealthcheck() {
	test := s.peekSetting("healthcheck.test")
	argv := test.itemTexts()
	switch {
	case s.takeEnabled("healthcheck.disable") || len(argv) == 0:
		return
	case test.Text != "":
		argv = shellCommand(test.Text)
	case argv[0] == "CMD-SHELL":
		argv = shellCommand(strings.Join(argv[1:], " "))
	case argv[0] == "CMD":
		argv = argv[1:]
	default:
		return
	}
	if s.container != "" {
		argv = append([]string{"docker", "exec", s.container}, argv...)
	}
	c := s.c
	c.setKey("readiness.exec", yamlList(argv), s.takeSetting("healthcheck.test"))
	c.setFromSetting("readiness.interval", s.takeSetting("healthcheck.interval"), asSeconds)
	c.setKey("readiness.timeout", "30s", nil)
	c.setFromSetting("readiness.timeout", s.takeSetting("healthcheck.timeout"), asSeconds)
	c.setFromSetting("readiness.failure_threshold", s.takeSetting("healthcheck.retries"), asCount)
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
	default:
		if from != nil && !matchesRegexp(`^(no|none|false)$`, when) {
			c.noteSkipped(from, badValue)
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
	c.setKey("on_exhausted", "give_up", nil)
	if cmp.Or(c.valueOf("max_restarts"), "0") == "0" {
		c.setKey("max_restarts", "", nil)
		c.neverGiveUp()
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
	isEdition2, hasInstances := s.p.src.usesEdition2(), c.valueOf("replicas")+c.valueOf("each_node") != ""
	if isEdition2 && s.takeIfMatches(update+"order", "start-first") {
		c.setKey("update.order", "start_first", s.peekSetting(update+"order"))
		hasInstances = true // a single worker that starts first has one replica
	} else if isEdition2 && s.takeIfMatches(update+"order", "stop-first") {
		c.setKey("update.order", "stop_first", s.peekSetting(update+"order"))
	}
	if hasInstances {
		c.setFromSetting("update.parallel", s.takeSetting(update+"parallelism"), asCount)
		c.setFromSetting("update.min_ready", s.takeSetting(update+"monitor"), asSeconds)
		if s.takeIfMatches(update+"failure_action", "rollback") {
			c.setKey("update.auto_revert", "true", s.peekSetting(update+"failure_action"))
		} else if isEdition2 && s.takeIfMatches(update+"failure_action", "pause") {
			c.setKey("update.auto_revert", "false", s.peekSetting(update+"failure_action"))
		}
	}
}

func (s *composeService) convertPlacement() {
	s.c.setFromSetting("cpu", s.takeSetting("deploy.resources.reservations.cpus"), asCores)
	s.c.setFromSetting("memory", s.takeSetting("mem_reservation", "deploy.resources.reservations.memory"), asBytes)
	from := s.takeSetting("deploy.placement.constraints")
	for _, v := range from.listItems() {
		if m := cachedRegexp(`^node\.labels\.([^\s=!]+)\s*==\s*(.+)$`).FindStringSubmatch(v.Text); m != nil {
			s.c.setKey("needs."+m[1], yamlQuote(m[2]), from)
		} else {
			s.c.noteSkipped(&setting{Value: spec.Value{Key: from.Key, Text: v.Text, Line: v.Line}}, "the key needs can only require that a node label has a given value")
		}
	}
}
