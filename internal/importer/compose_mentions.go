package importer

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/selfware/selfware/internal/base/textutil"
)

// This file finds the host names that the settings of a service mention.

// noteLostHostNames warns where a service may use the name of another service as a host name. That works
// only if both are in containers.
func (p *composeProject) noteLostHostNames() {
	byHostName := make(map[string]*composeService)
	var inContainers, onMachine bool
	for _, s := range p.services {
		if s.c.leftOutBecause != "" {
			continue
		}
		inContainers, onMachine = inContainers || s.c.hasImage(), onMachine || !s.c.hasImage()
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
			if other := byHostName[name]; other != nil && other != s && (!s.c.hasImage() || !other.c.hasImage()) {
				lost = append(lost, name)
			}
		}
		if len(lost) > 0 {
			s.c.addRemark("It refers to %s, but cannot reach a service by its host name unless both are in containers. Use an address and a published port.",
				textutil.Shorten(strings.Join(lost, ", "), maxQuoted))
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
