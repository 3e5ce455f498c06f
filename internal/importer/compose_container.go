package importer

import (
	"cmp"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"time"
	"unicode"
)

// containerReasons take the place of composeReasons for a service that stays in its container.
var containerReasons = []skipReason{
	{"scale deploy.replicas deploy.mode deploy.update_config*", "there is one container"},
	{"*", "compose reads it from its own file"},
}

// convertAsContainer converts a service that needs its image, for edition 1. The container is not a process of the child,
// so hooks make sure that it stops.
func (s *composeService) convertAsContainer() {
	c := s.c
	s.container = "selfware-" + toIdentifier(cmp.Or(s.p.src.Name, s.p.d.name)) + "-" + toIdentifier(s.Name)
	argv := []string{"docker", "compose"}
	if _, err := exec.LookPath("docker-compose"); err == nil {
		argv = []string{"docker-compose"}
	}
	for _, file := range s.p.Files {
		argv = append(argv, "-f", s.p.src.countExpansion(file))
	}
	c.setKey("run", yamlList(append(argv, "run", "--rm", "-T", "--no-deps", "--service-ports", "--use-aliases", "--name", s.container, s.Name)), nil)
	c.setKey("dir", yamlQuote(s.p.src.dir), nil)
	s.passVariablesToCompose()
	if from := s.peekSetting("scale", "deploy.replicas"); from.textOrEmpty() == "0" {
		c.setReplicas(0, s.takeSetting("scale", "deploy.replicas"))
	}
	grace := parseSettingOr(c, s.takeSetting("stop_grace_period"), parseSeconds, 10*time.Second)
	remove := hook{argv: []string{"docker", "rm", "-f", s.container}, ignoreFailure: true}
	stop := hook{argv: []string{"docker", "stop", "-t", fmt.Sprintf("%.0f", grace.Seconds()), s.container}, timeout: grace + 10*time.Second}
	c.appendToList("before_start", remove.String(), nil)
	c.appendToList("before_stop", stop.String(), s.peekSetting("stop_grace_period"))
	c.appendToList("after_stop", remove.String(), nil)
	c.addRemark("The service needs its image, so it still runs in a container. The node needs Docker and the compose file.")
	c.addRemark("Programs outside of containers reach it by its published ports only.")
	c.addRemark("To run it on the machine itself, remove its image, name its program in entrypoint, and import it again.")
}

// passVariablesToCompose gives Compose the variables that the import took from its own environment.
// Compose reads the files again on the node, where these variables would be empty, even one for user.
func (s *composeService) passVariablesToCompose() {
	values := s.p.Environment
	for _, name := range slices.Sorted(maps.Keys(values)) {
		s.c.setEnv(name, s.p.src.countExpansion(values[name]), nil)
	}
	for _, v := range s.Environment {
		if _, isSet := values[v.Name]; v.IsInherited && !isSet {
			s.inheritVariable(v.Name, s.peekSetting("environment"))
		}
	}
}

func (s *composeService) runsOnMachine() bool { return s.container == "" && !s.c.hasImage() }

// noteLostHostNames warns where a service may use the name of another service as a host name. That works
// only if both are in containers.
func (p *composeProject) noteLostHostNames() {
	byHostName := make(map[string]*composeService)
	var inContainers, onMachine bool
	for _, s := range p.services {
		if s.c.leftOutBecause != "" {
			continue
		}
		inContainers, onMachine = inContainers || !s.runsOnMachine(), onMachine || s.runsOnMachine()
		for _, name := range s.HostNames {
			byHostName[name] = s
		}
	}
	if inContainers && onMachine { // a name may also be in a program or in its configuration
		p.d.addRemark("Some services run in containers and some on the machine. Between the two, the name of a service is not a host name.")
	}
	for _, s := range p.services {
		var lost []string
		for _, name := range s.mentionedNames() {
			if other := byHostName[name]; other != nil && other != s && (s.runsOnMachine() || other.runsOnMachine()) {
				lost = append(lost, name)
			}
		}
		if len(lost) > 0 {
			s.c.addRemark("It refers to %s, but cannot reach a service by its host name unless both are in containers. Use an address and a published port.",
				truncateText(strings.Join(lost, ", ")))
		}
	}
}

// textsWithHostNames returns the commands and the values of the service's settings that could contain host names.
func (s *composeService) textsWithHostNames() []string {
	if s.p.isFlat() {
		return s.listWrittenTexts()
	}
	texts := slices.Concat(s.Entrypoint.Words, s.Command.Words, s.peekSetting("healthcheck.test").itemTexts(), s.peekSetting("links").itemTexts())
	for _, v := range s.Environment {
		texts = append(texts, v.Value)
	}
	for _, file := range s.EnvFiles {
		for _, e := range file.Entries {
			texts = append(texts, e.Value)
		}
	}
	return texts
}

// mentionedNames returns the words in the service's settings that could be host names, sorted.
func (s *composeService) mentionedNames() []string {
	names := make(map[string]bool)
	for _, text := range s.textsWithHostNames() {
		for name := range strings.FieldsFuncSeq(text, isNotInHostName) {
			names[name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

func isNotInHostName(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-", r)
}
