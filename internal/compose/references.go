package compose

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// This file follows the two keys that refer to other files: extends and include.

var errRemote = errors.New("import reads only local files; download it and use its path")

// isRemote reports whether Compose would fetch a file from a git repository or a registry.
func isRemote(path string) bool {
	return strings.Contains(path, "://") || strings.HasPrefix(path, "git@")
}

// resolveAllExtends returns a document whose services have all that they inherit. If that fails for a
// service, it keeps its key extends, with the reason.
func (s *scope) resolveAllExtends(document *Value) *Value {
	services := document.Get("services")
	if !services.IsMap {
		return document
	}
	var items []*Value
	for _, service := range services.Items {
		resolved, err := s.resolveExtends(service.Key, service, services, 0)
		if err != nil {
			extends := *service.Get("extends")
			extends.failure = fmt.Errorf("%s: %w", extends.labelWithPosition("extends"), err)
			resolved = service.withItem(&extends)
		}
		items = append(items, resolved)
	}
	return document.withItem(services.withItems(items))
}

// resolveExtends returns a service with all that it inherits. services are the services of its file. heir is the
// name of the service at which the chain of extends begins.
func (s *scope) resolveExtends(heir string, service, services *Value, depth int) (_ *Value, err error) {
	extends := service.Get("extends")
	if extends.IsNull || extends.tag == tagReset || extends.failure != nil {
		return service, nil
	}
	if file := extends.Get("file"); file.Text != "" {
		services, err = s.readExtendedServices(file)
		if err != nil {
			return nil, err
		}
	}
	name := extends.scalarOrKey("service").Text
	if !s.countWork(len(services.Items)) {
		return nil, errTooLarge
	}
	base := services.Get(name)
	switch {
	case !base.IsMap:
		return nil, fmt.Errorf("there is no service %q", name)
	case depth == maxDepth:
		return nil, fmt.Errorf("it is a cycle, or a chain of more than %d", maxDepth)
	}
	base, err = s.resolveExtends(heir, base, services, depth+1)
	if err != nil {
		return nil, err
	}
	s.countWork(base.workToCopy())
	s.extends[heir] = append(s.extends[heir], extends)
	return s.mergeValues(s.removeTags(base), service.withoutKey("extends"), servicePath), nil
}

// readExtendedServices returns the services of the file that an extends names. Relative paths in them
// start at the folder of that file.
func (s *scope) readExtendedServices(file *Value) (*Value, error) {
	if isRemote(file.Text) {
		return nil, errRemote
	}
	path := file.absPath(file.Text)
	if services := s.extended[path]; services != nil {
		return services, nil
	}
	documents, err := s.parseFile(path, filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	root := &Value{IsMap: true}
	for _, document := range documents {
		document = moveJobsToServices(document)
		s.prepareDocument(document)
		s.rebaseEnvFiles(document)
		root = s.mergeValues(s.removeTags(root), document, "")
	}
	s.extended[path] = root.Get("services")
	return s.extended[path], nil
}

// rebaseEnvFiles rewrites the paths of env_file in a document that has just been parsed, so that they start at the
// folder of the project. Compose does that for an extended file, and then removes the paths that are spelled alike.
func (s *scope) rebaseEnvFiles(document *Value) {
	for _, service := range document.Get("services").Items {
		for _, item := range service.Get("env_file").asList() {
			path := item.scalarOrKey("path")
			if path.Text == "" || filepath.IsAbs(path.Text) || strings.HasPrefix(path.Text, "~") {
				continue
			}
			if relative, err := filepath.Rel(s.dir, item.absPath(path.Text)); err == nil {
				path.Text, path.dir, item.dir = relative, s.dir, s.dir
			}
		}
	}
}

// addIncludes returns a document with the services and other resources of the projects that it includes.
// paths are the files of the scope.
func (s *scope) addIncludes(document *Value, paths []string) (*Value, error) {
	includes := document.Get("include")
	if includes.IsNull {
		return document, nil
	}
	document = document.withoutKey("include")
	if !includes.IsList {
		s.addProblem(includes.labelWithPosition("include"), "it must be a list")
		return document, nil
	}
	s.project.Unmerged = append(s.project.Unmerged, includes)
	for _, include := range includes.Items {
		included, err := s.loadInclude(include, slices.Concat(s.includedBy, paths))
		switch {
		case errors.Is(err, errRemote):
			s.addProblem(include.labelWithPosition("include"), err.Error())
		case err != nil:
			return nil, fmt.Errorf("%s: %w", include.labelWithPosition("include"), err)
		default:
			document = s.addResources(document, included)
		}
	}
	return document, nil
}

// loadInclude reads one item of include as a project of its own.
func (s *scope) loadInclude(include *Value, includedBy []string) (*Value, error) {
	var paths, envFiles []string
	for _, name := range include.scalarOrKey("path").itemTexts() {
		if isRemote(name) {
			return nil, errRemote
		}
		paths = append(paths, include.absPath(name))
	}
	switch {
	case len(paths) == 0:
		return nil, errors.New("it has no path")
	case slices.Contains(includedBy, paths[0]):
		return nil, fmt.Errorf("%s includes itself", s.relativePath(paths[0]))
	case s.depth == maxDepth:
		return nil, fmt.Errorf("includes are nested deeper than %d", maxDepth)
	}
	dir := filepath.Dir(paths[0])
	if own := include.Get("project_directory").Text; own != "" {
		dir = include.absPath(own)
	}
	for _, name := range include.Get("env_file").itemTexts() {
		if name != "/dev/null" {
			envFiles = append(envFiles, include.absPath(name))
		}
	}
	if include.Get("env_file").IsNull {
		envFiles = dotenvIn(dir)
	}
	for _, path := range paths {
		s.addRemark("%s is included.", s.relativePath(path))
	}
	inner := s.newScope(dir, s.lookUp, envFiles)
	inner.includedBy, inner.depth = includedBy, s.depth+1
	root, err := inner.loadFiles(paths)
	if err != nil {
		return nil, err
	}
	for _, service := range root.Get("services").Items {
		inner.resolveInheritedVariables(service.Get("environment"))
	}
	return root, nil
}

// resolveInheritedVariables gives a value to the variables that have none, from the variables of an
// included project. Later, only the variables of the outer project are known.
func (s *scope) resolveInheritedVariables(environment *Value) {
	for i, v := range environment.Items {
		if !v.IsNull {
			continue
		}
		if value, isSet := s.lookUp(v.Key); isSet && s.countWork(len(value)) {
			s.noteUse(v.Key, value)
			environment.Items[i] = &Value{Key: v.Key, Text: value, Template: "$" + v.Key, File: v.File, Line: v.Line}
		}
	}
}

// addResources adds the resources of an included project to a document. If both have a resource with the
// same name, the document's is merged into the other.
func (l *loader) addResources(document, included *Value) *Value {
	kinds := []string{"services", "volumes", "networks", "secrets", "configs", "models"}
	for _, v := range included.Items {
		if !slices.Contains(kinds, v.Key) {
			l.project.Unmerged = append(l.project.Unmerged, v)
		}
	}
	for _, kind := range kinds {
		own, added := document.Get(kind), included.Get(kind)
		if !added.IsMap || !l.countWork(workPerVisit*(len(own.Items)+len(document.Items))) {
			continue
		}
		if !own.IsMap {
			own = added.withItems(nil)
		}
		items, index := slices.Clone(own.Items), indexByKey(own)
		for _, item := range added.Items {
			if i, inBoth := index[item.Key]; inBoth {
				items[i] = l.mergeValues(item, items[i], kind+".*")
			} else {
				items = append(items, item)
			}
		}
		document = document.withItem(own.withItems(items))
	}
	return document
}
