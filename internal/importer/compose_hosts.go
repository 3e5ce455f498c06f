package importer

import (
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/treeinfo/wellknown"
	"github.com/selfware/selfware/tree"
)

// This file finds out which services refer to each other, and gives them the host names that they had in Compose.

// hostName is an entry of the key hosts. It leads either to a child or to an address.
type hostName struct {
	name    string
	child   *child
	address string
}

// writeHosts sets the key hosts of c. It must be called last, because a tree that has only c would refuse the other children.
func (d *draft) writeHosts(c *child) {
	for _, host := range c.hosts {
		switch {
		case host.child == nil:
			c.setKey("hosts."+host.name, yamlQuote(host.address), nil)
		case host.child.leftOutBecause != "":
		case host.child.pathInTree() == d.name: // the name alone would stand for the tree
			c.setKey("hosts."+host.name, yamlQuote(d.name+"/"+d.name), nil)
		default:
			c.setKey("hosts."+host.name, yamlQuote(host.child.pathInTree()), nil)
		}
	}
}

// maxCommonAliases is the highest number of aliases that are repeated in the hosts of every child.
const maxCommonAliases = 32

// convertHostNames gives the child the host names of its links and extra_hosts, and the further names of all services.
// aliases has those further names.
func (s *composeService) convertHostNames(aliases []serviceAlias) {
	for _, host := range s.ExtraHosts {
		if ip, err := netip.ParseAddr(host.Target); err == nil && ip.Zone() == "" || host.Target == tree.HostGateway {
			s.addHostName(hostName{name: host.Name, address: host.Target})
		} else {
			s.c.warnOfSkipped("extra_hosts", "the host "+textutil.Shorten(host.Name, maxQuoted)+" of extra_hosts", "it has no fixed IP address; add it to hosts, with an address or with a child")
		}
	}
	for _, link := range s.Links {
		if other := s.p.byName[link.Target]; other != nil && link.Name != other.c.id {
			s.addHostName(hostName{name: link.Name, child: other.c})
		}
	}
	mentioned := s.mentionedNames()
	for _, alias := range aliases {
		if !s.seesAlias(alias) {
			continue
		}
		_, isMentioned := slices.BinarySearch(mentioned, alias.name)
		if isMentioned || len(aliases) <= maxCommonAliases || s.p.isFlat() && s.outside.mentions(alias.name) {
			s.addHostName(hostName{name: alias.name, child: alias.owner.c})
		}
	}
}

// serviceAlias is a further host name of a service.
type serviceAlias struct {
	name  string
	owner *composeService
}

// seesAlias reports whether an alias exists on the networks of the service. The name of another service in reach comes first.
func (s *composeService) seesAlias(alias serviceAlias) bool {
	own := s.p.networks[s.Name]
	if other := s.p.byName[alias.name]; other != nil && other != alias.owner && (other == s || own.CanReach(s.p.networks[other.Name])) {
		return false
	}
	return own.SeesName(s.p.networks[alias.owner.Name], alias.name)
}

// addHostName adds an entry to hosts, unless the child has an entry of that name.
func (s *composeService) addHostName(host hostName) {
	switch {
	case slices.ContainsFunc(s.c.hosts, func(other hostName) bool { return other.name == host.name }):
	case !tree.ValidHostName(host.name):
		s.c.noteSkipped("the host name "+yamlQuote(textutil.Shorten(host.name, maxQuoted)), "it is not a valid host name")
	case len(s.c.hosts) == tree.MaxHosts:
		s.c.noteSkipped("some host names", "there are too many")
	default:
		s.c.hosts = append(s.c.hosts, host)
	}
}

// listAliases returns the host names of services that are not the ids of their children.
func (p *composeProject) listAliases() (aliases []serviceAlias) {
	for _, s := range p.services {
		for _, name := range s.HostNames {
			if name != s.c.id && p.src.countCopies(len(p.services)/16) {
				aliases = append(aliases, serviceAlias{name, s})
			}
		}
	}
	if len(aliases) > maxCommonAliases {
		p.d.addRemark("A child has a container_name, hostname or alias in hosts only if its settings mention that name. Add other names that it looks up.")
	}
	return aliases
}

// isUsedByOthers reports whether other services probably connect to this service.
func (s *composeService) isUsedByOthers() bool {
	if s.p.isFlat() { // a change of depends_on must change no program
		return len(s.mentionedBy) > 0 || wellknown.ImageVolumes(s.Image) != nil
	}
	return s.isDependency || len(s.mentionedBy) > 0 || wellknown.ImageVolumes(s.Image) != nil && len(s.Dependencies) == 0 && len(s.p.services) > 1
}

// findReferences looks for the host names and ports of services in the settings and files of each service. Those ports
// are declared, so that connections to them are held and balanced.
func (p *composeProject) findReferences() {
	byHostName := make(map[string]*composeService)
	for _, s := range p.services {
		s.inferredPorts = make(map[int]bool)
		for _, name := range s.HostNames {
			byHostName[name] = s
		}
	}
	for _, s := range p.services {
		linked := make(map[string]*composeService)
		for _, link := range s.Links {
			linked[link.Name] = p.byName[link.Target]
		}
		lookUp := func(name string) *composeService {
			if other := linked[name]; other != nil {
				return other
			}
			return byHostName[name]
		}
		for _, name := range s.mentionedNames() {
			s.addMention(lookUp(name))
		}
		for _, text := range slices.Concat(s.textsWithHostNames(), s.joinHostAndPortVariables(), s.readConfigFiles()) {
			for _, m := range cachedRegexp(`([\w.-]+):(\d{2,5})(?:$|[^\w.@-])`).FindAllStringSubmatch(text, maxSettings) {
				s.addReference(lookUp(m[1]), m[2])
			}
		}
	}
}

// addMention records that the service has a host name of another service, which may be nil, in its settings or files.
func (s *composeService) addMention(other *composeService) {
	if other != nil && other != s && !slices.Contains(other.mentionedBy, s) {
		other.mentionedBy = append(other.mentionedBy, s)
	}
}

// addReference records that the service refers to a port of another service, which may be nil.
func (s *composeService) addReference(other *composeService, port string) {
	const lowestPort = 80 // smaller numbers are more often versions, as in postgres:16
	number, _ := parseCount(port)
	if other == nil || number < lowestPort || number > tree.MaxPort {
		return
	}
	s.addMention(other)
	other.inferredPorts[number] = true
}

// joinHostAndPortVariables returns "db:5433" for each pair of variables such as DB_HOST=db and DB_PORT=5433.
func (s *composeService) joinHostAndPortVariables() (addresses []string) {
	values := make(map[string]string)
	for _, e := range s.c.findOrAddKey("env").below {
		if !s.p.isFlat() || s.outside.variables[e.key] == "" {
			values[e.key] = strings.Trim(e.value, `"`)
		}
	}
	for name, host := range values {
		if prefix, ok := strings.CutSuffix(strings.TrimSuffix(name, "NAME"), "HOST"); ok {
			addresses = append(addresses, host+":"+values[prefix+"PORT"])
		}
	}
	return addresses
}

// Limits of the search for host names in the files of a project.
const (
	maxScannedBytes = 4 << 20 // for the whole project
	maxScannedFile  = 64 << 10
	maxScannedDepth = 3
	bytesPerEntry   = 256 // what it counts for to look at a file or a folder
)

// readConfigFiles returns the texts of the configuration files that the service mounts from the project, or has in its
// build context. It leaves out what it cannot read.
func (s *composeService) readConfigFiles() (texts []string) {
	var roots []string
	for _, m := range s.Mounts {
		if m.IsRelative {
			roots = append(roots, m.Source)
		}
	}
	for _, config := range s.Configs {
		roots = append(roots, config.File)
	}
	for _, root := range append(roots, s.BuildContext) {
		if root != "" {
			texts = append(texts, s.p.readConfigFilesAt(root, 0)...)
		}
	}
	return texts
}

// readConfigFilesAt returns the text of a file, or the texts of the configuration files in a folder and its subfolders.
func (p *composeProject) readConfigFilesAt(name string, depth int) (texts []string) {
	if p.isFlat() && !p.data.IsCommitted(name) {
		return nil
	}
	p.scannedBytes += bytesPerEntry
	info, err := os.Stat(name)
	switch {
	case err != nil || p.scannedBytes > maxScannedBytes:
	case info.Mode().IsRegular() && info.Size() > 0 && info.Size() <= maxScannedFile:
		data, _ := os.ReadFile(name)
		p.scannedBytes += len(data)
		return []string{string(data)}
	case info.IsDir() && depth < maxScannedDepth:
		entries, _ := os.ReadDir(name)
		p.scannedBytes += len(entries) * bytesPerEntry / 8
		for _, entry := range entries {
			if mayHaveConfig(entry) {
				texts = append(texts, p.readConfigFilesAt(filepath.Join(name, entry.Name()), depth+1)...)
			}
		}
	}
	return texts
}

// mayHaveConfig reports whether an entry of a folder is a configuration file, or a folder that may have such files.
func mayHaveConfig(entry fs.DirEntry) bool {
	if entry.IsDir() {
		return !matchesRegexp(`^(\..*|node_modules|vendor|tests?|docs?)$`, entry.Name())
	}
	return matchesRegexp(`(^|\.)(conf|config|cfg|ini|toml|ya?ml|properties|template|Caddyfile)$`, entry.Name()) && !strings.Contains(entry.Name(), "compose")
}
