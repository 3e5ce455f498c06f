package compose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil/textfile"
	"github.com/selfware/selfware/spec"
)

// parseFile returns the YAML documents of a file. Relative paths in them start at dir.
func (l *loader) parseFile(path, dir string) (documents []*Value, err error) {
	text, err := l.readText(path)
	if err != nil {
		return nil, err
	}
	if work := workPerValue * spec.CountValues(text); l.work+work > maxWork {
		l.countWork(work) // so that Load fails even if the caller goes on
		return nil, errTooLarge
	}
	name := l.relativePath(path)
	parsed, err := spec.ReadDocuments(name, []byte(text), tagReset, tagOverride)
	if err != nil {
		return nil, err
	}
	origin := Value{File: name, dir: dir}
	if path == l.inputPath() {
		origin.File = ""
	}
	for _, document := range parsed {
		root := l.convertValue(document, origin)
		root.tag = "" // Compose merges a document even if it has !override
		switch {
		case l.work > maxWork:
			return nil, errTooLarge
		case !root.IsMap:
			return nil, fmt.Errorf("%s:%d: a compose file is a map with services", name, root.Line)
		case isVersion1(root):
			root.Key = "services"
			root = &Value{IsMap: true, Items: []*Value{root}}
		}
		documents = append(documents, root)
	}
	return documents, nil
}

// isVersion1 reports whether a document has its services at the top level.
func isVersion1(root *Value) bool {
	return root.indexOf("services") < 0 && root.indexOf("include") < 0 && slices.ContainsFunc(root.Items, func(v *Value) bool {
		return !strings.HasPrefix(v.Key, "x-") && cmp.Or(v.Get("image").Text, v.Get("build").Text) != ""
	})
}

func (l *loader) convertValue(from *spec.Value, origin Value) *Value {
	v := &Value{
		Key: from.Key, Text: from.Text, IsList: from.IsList, IsMap: from.IsMap, IsNull: from.IsNull, IsText: from.IsText,
		File: origin.File, Line: from.Line, dir: origin.dir, tag: from.Tag,
	}
	l.countWork(workPerValue + len(v.Key) + len(v.Text))
	for _, item := range from.Items {
		isDropped := from.IsList && item.Tag == tagReset // as in Compose, it removes no item of an earlier file
		if l.work <= maxWork && !isDropped {
			v.Items = append(v.Items, l.convertValue(item, origin))
		}
	}
	if v.IsMap {
		v.Items = keepLast(v.Items, func(item *Value) string { return item.Key }, func(earlier *Value) {
			l.addProblem(earlier.labelWithPosition(earlier.Key), "the same key follows later in this map")
		})
	}
	return v
}

// keepLast removes duplicates. The last of the items with the same identity takes the place of the first.
func keepLast(items []*Value, identity func(*Value) string, onDrop func(*Value)) (unique []*Value) {
	index := make(map[string]int, len(items))
	for _, item := range items {
		id := identity(item)
		i, seen := index[id]
		if !seen {
			index[id], unique = len(unique), append(unique, item)
			continue
		}
		if onDrop != nil {
			onDrop(unique[i])
		}
		unique[i] = item
	}
	return unique
}

// prepareDocument replaces the variables of a document that has just been parsed. Where a key of a service
// may be either a list or a map, it chooses one form, so that both can be merged.
func (s *scope) prepareDocument(document *Value) {
	s.interpolateAll(document)
	for _, service := range document.Get("services").Items {
		for _, v := range []*Value{
			service.Get("environment"), service.Get("labels"), service.Get("annotations"), service.Get("sysctls"),
			service.Get("networks"), service.Get("models"), service.Get("deploy").Get("labels"),
			service.Get("build").Get("args"), service.Get("build").Get("labels"), service.Get("build").Get("additional_contexts"),
		} {
			pairsToMap(v)
		}
		for _, v := range service.Get("environment").Items {
			v.IsNull = v.IsNull && v.tag != tagOverride // to Compose, a tag without a value is an empty text
		}
		for _, v := range service.Get("env_file").asList() {
			s.noteEnvFile(v.absPath(v.scalarOrKey("path").Text))
		}
		dependenciesToMap(service.Get("depends_on"))
		hostsToList(service.Get("extra_hosts"))
		for _, v := range service.Items {
			if identity := listIdentity(v.Key); identity != nil && v.IsList {
				v.Items = keepLast(v.Items, identity, nil)
			}
		}
	}
}

// pairsToMap rewrites [A=1, B] as {A: 1, B: null}.
func pairsToMap(v *Value) {
	if !v.IsList {
		return
	}
	for _, item := range v.Items {
		if item.isScalar() {
			key, text, hasValue := strings.Cut(item.Text, "=")
			if written, _, _ := strings.Cut(item.Template, "="); written != "" && strings.Contains(key, " ") {
				key = written // after a mistake such as "A: ${PASSWORD}", messages must not quote the value as a name
			}
			item.Key, item.Text, item.IsNull = key, text, !hasValue
		}
	}
	v.IsList, v.IsMap = false, true
	v.Items = keepLast(v.Items, func(item *Value) string { return item.Key }, nil)
}

// dependenciesToMap rewrites [db] as {db: {condition: service_started}}.
func dependenciesToMap(v *Value) {
	if !v.IsList {
		return
	}
	pairsToMap(v)
	for _, item := range v.Items {
		condition := &Value{Key: "condition", Text: ConditionStarted, File: item.File, Line: item.Line}
		item.IsNull, item.IsList, item.IsMap, item.Items = false, false, true, []*Value{condition}
	}
}

// hostsToList rewrites {db: [1.2.3.4, "::1"]} as [db=1.2.3.4, "db=::1"].
func hostsToList(v *Value) {
	if !v.IsMap {
		return
	}
	var hosts []*Value
	for _, host := range v.Items {
		for _, address := range host.asList() {
			hosts = append(hosts, &Value{Text: host.Key + "=" + address.Text, File: address.File, Line: address.Line})
		}
	}
	v.IsList, v.IsMap, v.Items = true, false, hosts
}

// IsFile reports whether a text is meant to be a compose file, and not a tree file.
func IsFile(data []byte) bool {
	text, _ := textfile.Decode(data) // what is not text is not a compose file
	if !strings.Contains(text, "services") && !strings.Contains(text, "include") {
		return false
	}
	keys := make(map[string]bool)
	for line := range strings.Lines(text) {
		key, _, _ := strings.Cut(line, ":")
		keys[key] = true
	}
	if !keys["children"] && !keys["services"] { // the keys may be indented or quoted, as in JSON
		documents, _ := spec.ReadDocuments("", data, tagReset, tagOverride)
		for _, root := range documents {
			for _, v := range root.Items {
				keys[v.Key] = true
			}
		}
	}
	return !keys["children"] && (keys["services"] || keys["include"])
}
