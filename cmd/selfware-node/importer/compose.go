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

var composeReasons = []reason{
	{"image build platform pull_*", "the command runs on the machine itself, without the files and the ENTRYPOINT of the image"},
	{"ports expose network* *links dns* extra_hosts hostname domainname mac_address deploy.endpoint_mode",
		"programs use the network of their machine: no port is mapped, and services are no host names"},
	{"volume* tmpfs configs devices gpus shm_size storage_opt", "programs see the files of their machine"},
	{"secrets credential_spec", useSecrets},
	{"read_only", "writes lists all that the program may change"},
	{"cap_add cap_drop privileged", "capabilities lists all that the program has"},
	{"group_add", "the program has the groups of its user"},
	{"tty stdin_open", noTerminal},
	{"logging* attach", nodeKeepsLog},
	{"init", "the node reaps processes, and signals the whole group"},
	{"cpu* mem* oom_* blkio_config* deploy.resources*", "limits has no such key"},
	{"deploy.placement*", "see needs, nodes and spread"},
	{"deploy.update_config* deploy.rollback_config", "see update"},
	{"healthcheck* deploy.restart_policy* deploy.mode deploy.replicas scale restart", "it has no effect with the other settings, or no equivalent"},
	{"depends_on.*", "a child always waits for those before it, and restarts with them"},
	{"include", "import each file by itself"},
	{"jobs", "write a child with a schedule for each"},
	{"cgroup* container_name device_cgroup_rules ipc isolation pid runtime security_opt sysctls userns_mode uts use_api_socket",
		"there is no container"},
	{"version annotations label* deploy.labels develop models provider x-*", "it only concerns compose"},
	{"pre_start.* post_start.* pre_stop.*", "a hook runs with the user, folder and environment of its child"},
}

func fromCompose(src *source, d *draft) error {
	p := &project{src: src, d: d, dotenv: src.dotenv(&d.notes)}
	root, err := p.load()
	if err != nil {
		return err
	}
	top := sectionOf("", root)
	d.name = cmp.Or(top.take("name").text(), d.name)
	all := top.take("services")
	if all == nil || !all.IsMap {
		return errors.New("it has no map of services")
	}
	var services []*composeService
	for _, v := range all.Items {
		if len(services) == maxPrograms {
			return errTooMany
		}
		c := &child{id: v.Key}
		extended, err := p.extend(v, root, src.dir, 0)
		if err != nil {
			c.leaveOut("extends", err.Error())
		}
		if err := src.tooLarge(); err != nil {
			return err
		}
		s := &composeService{section: sectionOf("", cmp.Or(extended, v)), p: p, c: c}
		s.convert()
		services = append(services, s)
	}
	top.skipRest(&d.notes, composeReasons)
	return p.order(services)
}

// order adds the services to the tree, each after those that it depends on.
func (p *project) order(services []*composeService) error {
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
	p              *project
	c              *child
	container      string // its name, if the service stays in one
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
	for _, on := range s.peek("depends_on").items() {
		other := byName[on.Key]
		if other == nil {
			s.c.skip(s.peek("depends_on"), fmt.Sprintf("there is no service %q", on.Key))
			continue
		}
		if err := other.addAfterDependencies(byName); err != nil {
			return err
		}
		how := sectionOf("depends_on.", on)
		if other.c.awaited = true; how.take("depends_on.condition").text() == "service_completed_successfully" {
			other.c.finishFirst()
		}
		how.skipRest(&s.c.notes, composeReasons)
		s.c.remark("depends_on: it comes after %s.", on.Key)
	}
	s.added, s.p.d.children = true, append(s.p.d.children, s.c)
	return nil
}

func (s *composeService) convert() {
	s.take("extends", "depends_on")
	s.flatten("healthcheck", "logging", "blkio_config", "deploy", "deploy.restart_policy", "deploy.update_config", "deploy.placement",
		"deploy.resources", "deploy.resources.limits", "deploy.resources.reservations")
	reasons := composeReasons
	argv := append(s.c.words(s.peek("entrypoint")), s.c.words(s.peek("command"))...)
	switch {
	case len(argv) > 0 && !strings.HasPrefix(argv[0], "-"):
		s.c.set("run", list(argv), s.take("entrypoint", "command"))
		s.process()
		s.instances()
	case s.peek("image", "build") != nil:
		s.inContainer()
		reasons = []reason{{"scale deploy.replicas deploy.mode deploy.update_config*", "there is one container"}, {"*", "compose reads it from its own file"}}
	default:
		s.c.unfit = cmp.Or(s.c.unfit, "it has neither a command nor an image")
	}
	if profiles := s.take("profiles"); profiles != nil {
		s.c.dormant = true
		s.c.remark("%v: it only runs on demand.", profiles)
	}
	s.health()
	s.restarts()
	s.placement()
	s.skipRest(&s.c.notes, reasons)
}

// inContainer is for a service whose program only its image knows. The container is no process of
// the child, so hooks see to it that it ends.
func (s *composeService) inContainer() {
	c := s.c
	s.container = "selfware-" + identifier(cmp.Or(s.p.src.Name, s.p.d.name)) + "-" + identifier(s.name)
	argv := []string{"docker", "compose"}
	if _, err := exec.LookPath("docker-compose"); err == nil {
		argv = []string{"docker-compose"}
	}
	for _, file := range s.p.files {
		argv = append(argv, "-f", file)
	}
	c.set("run", list(append(argv, "run", "--rm", "-T", "--no-deps", "--service-ports", "--use-aliases", "--name", s.container, s.name)), nil)
	c.set("dir", quote(s.p.src.dir), nil)
	grace := parseOr(c, s.take("stop_grace_period"), parseSeconds, 10*time.Second)
	remove := hook{argv: []string{"docker", "rm", "-f", s.container}, ignoreFailure: true}
	stop := hook{argv: []string{"docker", "stop", "-t", fmt.Sprintf("%.0f", grace.Seconds()), s.container}, timeout: grace + 10*time.Second}
	c.push("before_start", remove.String(), nil)
	c.push("before_stop", stop.String(), s.peek("stop_grace_period"))
	c.push("after_stop", remove.String(), nil)
	c.remark("Only the image knows the program, so it stays in a container: the node needs Docker and the compose file.")
	c.remark("Programs outside of containers reach it by its published ports only.")
	c.remark("To run it on the machine itself, give the service a command and import it again.")
}

// health makes a readiness check, since compose restarts nothing that is unhealthy.
func (s *composeService) health() {
	test := s.peek("healthcheck.test")
	argv := test.texts()
	switch {
	case s.enabled("healthcheck.disable") || len(argv) == 0:
		return
	case test.Text != "":
		argv = inShell(test.Text)
	case argv[0] == "CMD-SHELL":
		argv = inShell(strings.Join(argv[1:], " "))
	case argv[0] == "CMD":
		argv = argv[1:]
	default:
		return
	}
	if s.container != "" {
		argv = append([]string{"docker", "exec", s.container}, argv...)
	}
	c := s.c
	c.set("readiness.exec", list(argv), s.take("healthcheck.test"))
	c.carry("readiness.interval", s.take("healthcheck.interval"), asSeconds)
	c.set("readiness.timeout", "30s", nil)
	c.carry("readiness.timeout", s.take("healthcheck.timeout"), asSeconds)
	c.carry("readiness.failure_threshold", s.take("healthcheck.retries"), asCount)
	c.remark("As before, a failing healthcheck restarts nothing; liveness would.")
}

func (s *composeService) restarts() {
	const policy = "deploy.restart_policy."
	c, from := s.c, s.take(policy+"condition")
	if from == nil {
		from = s.take("restart")
	}
	when, attempts, _ := strings.Cut(from.text(), ":")
	switch {
	case matches(`^(always|unless-stopped|any)$`, when) || from == nil && s.peek("deploy.restart_policy") != nil:
		c.set("restart_type", "permanent", from)
	case when == "on-failure":
		c.set("restart_type", "transient", from)
	default:
		if from != nil && !matches(`^(no|none|false)$`, when) {
			c.skip(from, badValue)
		}
		c.set("restart_type", "temporary", from)
		return
	}
	if delay, ok := parse(c, s.take(policy+"delay"), parseSeconds); ok {
		c.backoff = fixed(delay)
	}
	if attempts != "" {
		c.carry("max_restarts", from, func(string) (string, bool) { return asCount(attempts) })
	}
	c.carry("max_restarts", s.take(policy+"max_attempts"), asCount)
	if c.set("on_exhausted", "give_up", nil); cmp.Or(c.get("max_restarts"), "0") == "0" {
		c.set("max_restarts", "", nil)
		c.neverGiveUp(time.Minute)
	}
}

func (s *composeService) instances() {
	const update = "deploy.update_config."
	c := s.c
	s.takeIf("deploy.mode", "replicated")
	if s.takeIf("deploy.mode", "global") {
		c.set("each_node", "true", s.peek("deploy.mode"))
	} else {
		from := s.take("scale", "deploy.replicas")
		c.setReplicas(parseOr(c, from, parseCount, 1), from)
	}
	if c.get("replicas") != "" && s.takeIf("deploy.placement.max_replicas_per_node", "1") {
		c.set("spread", "strict", nil)
	}
	if c.get("replicas")+c.get("each_node") != "" {
		c.carry("update.parallel", s.take(update+"parallelism"), asCount)
		c.carry("update.min_ready", s.take(update+"monitor"), asSeconds)
		if s.takeIf(update+"failure_action", "rollback") {
			c.set("update.auto_revert", "true", s.peek(update+"failure_action"))
		}
	}
}

func (s *composeService) placement() {
	s.c.carry("cpu", s.take("deploy.resources.reservations.cpus"), asCores)
	s.c.carry("memory", s.take("mem_reservation", "deploy.resources.reservations.memory"), asBytes)
	from := s.take("deploy.placement.constraints")
	for _, v := range from.items() {
		if m := pattern(`^node\.labels\.([^\s=!]+)\s*==\s*(.+)$`).FindStringSubmatch(v.Text); m != nil {
			s.c.set("needs."+m[1], quote(m[2]), from)
		} else {
			s.c.skip(&setting{Value: spec.Value{Key: from.Key, Text: v.Text, Line: v.Line}}, "needs compares labels of nodes, for equality")
		}
	}
}
