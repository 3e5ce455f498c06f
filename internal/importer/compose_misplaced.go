package importer

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
)

// This file finds settings for the cluster that are written where they have no effect. A project would otherwise be deployed
// without the backup or the access rule that its author believes it has.

// maxExtensionTypos is the edit distance up to which a key is taken for a misspelled x-selfware.
const maxExtensionTypos = 2

func (p *composeProject) checkMisplacedSettings() {
	p.checkExtensionSpelling(p.Other)
	for _, key := range []string{"volumes", "networks", "secrets", "configs"} {
		for _, definition := range p.Other.Get(key).Items {
			p.checkHasNoClusterKeys(definition)
			p.checkHasNoExtension(definition)
		}
	}
	for _, s := range p.Services {
		p.checkExtensionSpelling(s.Settings)
		p.checkHasNoClusterKeys(s.Settings)
		for _, v := range s.Settings.Items {
			if !strings.HasPrefix(v.Key, "x-") {
				p.checkHasNoExtension(v)
			}
		}
	}
}

// checkExtensionSpelling accepts longer names such as x-selfware-db, which may hold YAML anchors.
func (p *composeProject) checkExtensionSpelling(settings *compose.Value) {
	for _, v := range settings.Items {
		isSimilar := len(v.Key) <= len(extensionKey)+1 && textutil.EditDistance(strings.ToLower(v.Key), extensionKey) <= maxExtensionTypos
		if isSimilar && v.Key != extensionKey {
			p.flat.addError("the key %q (%s) has no effect; did you mean %s? If not, rename it", v.Key, formatPosition(v.File, v.Line), extensionKey)
		}
	}
}

func (p *composeProject) checkHasNoClusterKeys(settings *compose.Value) {
	for _, v := range settings.Items {
		if slices.Contains(siteKeys, v.Key) || slices.Contains([]string{"backup", "mirror", "schedule"}, v.Key) {
			p.flat.addError("%s (%s) is not a key of Compose; move it into the %s of a service", v.Key, formatPosition(v.File, v.Line), extensionKey)
		}
	}
}

func (p *composeProject) checkHasNoExtension(settings *compose.Value) {
	for v := range settings.All() {
		if v.Key == extensionKey && v.IsMap {
			p.flat.addError("%s (%s) has no effect inside %q; move it directly below the name of a service", extensionKey, formatPosition(v.File, v.Line), settings.Key)
		}
	}
}
