package compose

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/syntax/composeenv"
	"github.com/selfware/selfware/spec"
)

const (
	// maxWork limits the bytes that are parsed, copied and compared for one project.
	maxWork = 2 * spec.MaxFile
	// workPerValue is what a value counts for, in addition to its text.
	workPerValue = 40
	// workPerVisit is what it counts for to look at a value again.
	workPerVisit = 4
	// maxDepth limits the length of a chain of extends or of includes.
	maxDepth = 16
)

var errTooLarge = errors.New("with its aliases, variables, includes and extends written out, it is too large; split it")

// Input is the file that the user has named.
type Input struct {
	// Dir is the absolute path of the file's folder.
	Dir string
	// Name is the name of the file, or empty for standard input.
	Name string
	// Text is the content of the file. Its lines end with \n.
	Text string
	// ReadFile returns the text of another file, in the same form. It is called at most once for each path,
	// and must limit the size.
	ReadFile func(path string) (string, error)
	// LookUpEnv finds a variable in the environment.
	LookUpEnv composeenv.LookUp
	Flags
	// UsesClusterFile merges ClusterFile in place of the override file, if it exists.
	UsesClusterFile bool
}

// ClusterFile is the name of the file that has a project's settings for the cluster.
const ClusterFile = "compose.selfware.yaml"

// Flags has the values of Compose's flags. They take precedence over the COMPOSE_ variables. All paths are absolute.
type Flags struct {
	ProjectName string
	// MoreFiles are merged into the input.
	MoreFiles []string
	// EnvFiles are read in place of .env.
	EnvFiles []string
	Profiles []string
}

// FindClusterFile returns the path of the ClusterFile in dir, or "". It accepts the same spellings as for an override file.
func FindClusterFile(dir string) string {
	for _, name := range []string{ClusterFile, "compose.selfware.yml", "docker-compose.selfware.yaml", "docker-compose.selfware.yml"} {
		if path := filepath.Join(dir, name); fileExists(path) {
			return path
		}
	}
	return ""
}

// Project is the result of reading and merging compose files.
type Project struct {
	// Name is the name that the files or COMPOSE_PROJECT_NAME give to the project, if any.
	Name string
	// NormalizedName is the name of the project or of its folder, as Compose uses it in the names of images.
	NormalizedName string
	// NamesInDocker has the names under which Docker may know the project, the most likely first. Compose may have run without
	// Flags.ProjectName and without ClusterFile.
	NamesInDocker []string
	// Files are the files to give to Compose with -f, relative to Input.Dir.
	Files []string
	// EnvFiles has the absolute paths of the existing env files that any file or COMPOSE_ENV_FILES names, even if they are not used.
	EnvFiles []string
	// Services are in the order of the files. They include the jobs.
	Services []*Service
	// Other is a map of the remaining top-level keys, such as volumes and networks.
	Other *Value
	// Unmerged has the top-level keys that Other lacks: each include, and the keys of included files that do not
	// hold services or other resources.
	Unmerged []*Value
	// Environment holds the variables that the project took from the environment. Compose needs them to
	// read the files in the same way again.
	Environment map[string]string
	// Remarks are sentences that say which other files and which variables were used.
	Remarks []string
	// Problems lists what could not be read as it is written.
	Problems []Problem
	// MissingVariables are required with ${NAME:?} and have no value. Compose would refuse the project.
	MissingVariables []string
	// Incomplete describes the project's name and the used entries of .env, if they refer to a variable that is not set.
	Incomplete []string
	// LookUp finds a variable in the environment or in .env.
	LookUp composeenv.LookUp

	setVariables, emptyVariables map[string]bool // see variable_use.go
}

// Problem is a part of a file that was not used, or is empty.
type Problem struct {
	What, Why string
	// IsHarmless is true if Compose does the same, as with a variable that is not set.
	IsHarmless bool
	// IsAboutUnusedFiles is true if the files that were used have been read completely.
	IsAboutUnusedFiles bool
}

// loader holds the state of one call of Load.
type loader struct {
	Input
	project *Project
	files   map[string]fileContent // by absolute path
	noted   map[string]bool        // remarks and problems that the project already has
	extends map[string][]*Value    // for Service.Extends, by the name of the service
	isJob   map[string]bool        // by the names of all services and jobs
	work    int
}

type fileContent struct {
	text string
	err  error
}

// Load reads a compose file, and the files that Compose would read with it.
func Load(in Input) (*Project, error) {
	l := &loader{
		Input: in, project: &Project{Environment: make(map[string]string), setVariables: make(map[string]bool), emptyVariables: make(map[string]bool)},
		files: map[string]fileContent{in.inputPath(): {text: in.Text}}, noted: make(map[string]bool),
		extends: make(map[string][]*Value), isJob: make(map[string]bool),
	}
	err := l.loadProject()
	if l.work > maxWork { // other errors may be a consequence of this one
		err = errTooLarge
	}
	if err != nil {
		return nil, err
	}
	return l.project, nil
}

func (in Input) inputPath() string { return filepath.Join(in.Dir, cmp.Or(in.Name, "-")) }

func (l *loader) loadProject() error {
	s := l.newScope(l.Dir, l.lookUpEnvironment, l.dotenvPaths())
	listed, _ := composeenv.FirstOf(l.LookUpEnv, s.inDotenv)("COMPOSE_ENV_FILES")
	for name := range strings.SplitSeq(listed, ",") {
		l.noteEnvFile(joinUnlessAbs(l.Dir, name))
	}
	paths := l.findFiles(s)
	s.dir = filepath.Dir(paths[0])
	if l.Name != "" {
		for _, path := range paths {
			l.project.Files = append(l.project.Files, l.relativePath(path))
		}
	}
	root, err := s.loadFiles(paths)
	if err != nil {
		return err
	}
	if !root.Get("services").IsMap {
		return errors.New("it has no map of services")
	}
	l.project.LookUp = s.lookUp
	l.project.Other = root.withoutKey("services").withoutKey("name")
	listed, profiles := s.valueOf("COMPOSE_PROFILES"), slices.Clone(l.Profiles)
	if len(profiles) == 0 {
		l.noteGeneralUse("COMPOSE_PROFILES", listed)
		profiles = strings.Split(listed, ",")
	}
	for i := range profiles {
		profiles[i] = strings.TrimSpace(profiles[i])
	}
	secrets, configs := root.Get("secrets"), root.Get("configs")
	for _, v := range root.Get("services").Items {
		l.project.Services = append(l.project.Services, s.decodeService(v, secrets, configs, profiles))
	}
	return nil
}

// The names that Compose looks for, in its order of preference.
var (
	defaultNames  = []string{"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"}
	overrideNames = []string{"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"}
)

// findFiles returns the absolute paths of the files to merge. They always include the input.
func (l *loader) findFiles(s *scope) []string {
	paths := []string{l.inputPath()}
	if own := FindClusterFile(l.Dir); l.UsesClusterFile && own != "" && own != paths[0] && !slices.Contains(l.MoreFiles, own) {
		paths = append(paths, own)
	}
	if l.Name == "" || len(l.MoreFiles) > 0 {
		return append(paths, l.MoreFiles...)
	}
	if listed := l.findListedFiles(s); listed != nil {
		if len(paths) > 1 && !slices.Contains(listed, paths[1]) {
			l.noteUnusedFiles(filepath.Base(paths[1]), "it is not used, because COMPOSE_FILE does not list it")
		}
		return listed
	}
	if len(paths) > 1 || !slices.Contains(defaultNames, l.Name) {
		return paths
	}
	for _, name := range overrideNames {
		path := filepath.Join(l.Dir, name)
		switch {
		case !fileExists(path):
		case len(paths) == 1:
			paths = append(paths, path)
			l.addRemark("%s is merged into it.", name)
		default:
			l.noteUnusedFiles(name, "compose reads only one override file")
		}
	}
	return paths
}

// findListedFiles returns the files of COMPOSE_FILE, if the input is one of them. Compose would usually
// run in the folder of the input, but it might also run in the current folder.
func (l *loader) findListedFiles(s *scope) []string {
	list := s.valueOf("COMPOSE_FILE")
	l.noteGeneralUse("COMPOSE_FILE", list)
	if list == "" {
		return nil
	}
	names := strings.Split(list, cmp.Or(s.valueOf("COMPOSE_PATH_SEPARATOR"), ":"))
	current, _ := os.Getwd() // without it, only the folder of the input can match
	for _, dir := range []string{l.Dir, current} {
		var paths []string
		for _, name := range names {
			paths = append(paths, joinUnlessAbs(dir, name))
		}
		if slices.Contains(paths, l.inputPath()) {
			l.addRemark("The files of COMPOSE_FILE are merged: %s.", strings.Join(names, ", "))
			return paths
		}
	}
	l.noteUnusedFiles("COMPOSE_FILE="+list, "it does not list this file; import one of its files to get what compose would start")
	return nil
}

// loadFiles reads files and merges each into those before it.
func (s *scope) loadFiles(paths []string) (*Value, error) {
	var documents []*Value
	for _, path := range paths {
		more, err := s.parseFile(path, s.dir)
		if err != nil {
			return nil, err
		}
		documents = append(documents, more...)
	}
	if s.depth == 0 {
		s.setProjectName(documents)
	}
	root := &Value{IsMap: true}
	for _, document := range documents {
		document = s.adoptJobs(document)
		s.prepareDocument(document)
		document, err := s.addIncludes(document, paths)
		if err != nil {
			return nil, err
		}
		root = s.removeTags(s.mergeValues(root, s.resolveAllExtends(document), ""))
		if s.work > maxWork {
			return nil, errTooLarge
		}
	}
	return root, nil
}

// countWork adds to the work done so far, and reports whether that is still within the limit. Beyond the limit, functions may
// return anything, because Load fails.
func (l *loader) countWork(work int) bool {
	l.work += work
	return l.work <= maxWork
}

// readText returns the text of a file. Each call counts as work, because the caller parses the text.
func (l *loader) readText(path string) (string, error) {
	file, known := l.files[path]
	if !known && l.countWork(workPerValue) {
		file.text, file.err = l.ReadFile(path)
		l.files[path] = file
	}
	if !l.countWork(workPerValue + len(file.text)) {
		return "", errTooLarge
	}
	return file.text, file.err
}

// relativePath returns a path as it appears in messages.
func (l *loader) relativePath(path string) string {
	if relative, err := filepath.Rel(l.Dir, path); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return path
}

func fileExists(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

func (l *loader) addRemark(format string, args ...any) {
	if remark := fmt.Sprintf(format, args...); l.isNewNote(remark) {
		l.project.Remarks = append(l.project.Remarks, remark)
	}
}

func (l *loader) addProblem(what, why string) {
	if l.isNewNote(what + why) {
		l.project.Problems = append(l.project.Problems, Problem{What: what, Why: why})
	}
}

func (l *loader) noteUnusedFiles(what, why string) {
	l.project.Problems = append(l.project.Problems, Problem{What: what, Why: why, IsAboutUnusedFiles: true})
}

func (l *loader) isNewNote(text string) bool {
	if l.noted[text] || !l.countWork(len(text)) {
		return false
	}
	l.noted[text] = true
	return true
}
