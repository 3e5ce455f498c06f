package composedeploy

import (
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/tree"
)

// Options say how to read a project.
type Options struct {
	compose.Flags
	// FetchRunning, if it is set, returns the tree of this name, or a tree without children if there is none.
	FetchRunning func(name string) (tree.Spec, error)
	// FetchIsProject, if it is set, reports whether the cluster says that this running tree is a Compose project.
	FetchIsProject func(name string) (bool, error)
	// FetchLevel, if it is set, returns the level of the cluster.
	FetchLevel func() (int, error)
	// FindLocalNode returns the name of the node that has the folders of this machine, or says why that is not known. If it is nil,
	// the host name is used.
	FindLocalNode func() (string, error)
}

// Project is a Compose project with its tree.
type Project struct {
	Compose *compose.Project
	// File is the first Compose file as the command names it, Dir is its folder, and Flags are those of the command.
	File, Dir string
	Flags     compose.Flags
	// Text is the file of Tree. It has passwords in plain text.
	Text string
	// Tree has one worker for each service. Running is the result of Options.FetchRunning.
	Tree, Running tree.Spec
	Data          *composedata.Plan
	Builds        []Build
	Secrets       []Secret
	// Services has all services by the ids of their workers, including those whose profiles are not active.
	Services map[string]*compose.Service
	// MentionedBy has, by the id of a worker, the workers that have one of its host names in their settings or files.
	MentionedBy map[string][]string
	// LeftOut has the files that are not shipped with the folders that contain them.
	LeftOut []string
	// FormerlyShipped and PulledImages are as in upload.File.
	FormerlyShipped, PulledImages []string
	// ImageChecks has an entry for each worker whose service neither replaces nor disables the HEALTHCHECK of its image.
	ImageChecks map[string]CheckConverter
	// Warnings may have duplicates.
	Warnings []string

	existing []apitype.Volume // the volumes of the cluster, which CheckVolumes has fetched if Tree has any
}

// Secret is a secret that apply sets. It has one of File, Variable and Value.
type Secret struct{ Name, File, Variable, Value string }

// ReadSecrets returns the values of the project's secrets, by their names in the cluster.
func (p *Project) ReadSecrets() (map[string][]byte, error) {
	values := make(map[string][]byte)
	for _, s := range p.Secrets {
		value, origin := []byte(s.Value), "its value"
		switch {
		case s.File != "":
			var err error
			if value, err = readSmallFile(s.File); err != nil {
				return nil, fmt.Errorf("cannot read the secret %s: %w", s.Name, err)
			}
			origin = "the file " + s.File
		case s.Variable != "":
			text, _ := p.Compose.LookUp(s.Variable)
			value, origin = []byte(text), "the variable "+s.Variable
		}
		if len(value) == 0 || len(value) > tree.MaxSecret {
			return nil, fmt.Errorf("cannot set the secret %s: %s must have from 1 to %d bytes", s.Name, origin, tree.MaxSecret)
		}
		values[s.Name] = value
	}
	return values, nil
}

// IsBackupSecret reports whether the backup of a service uses a secret.
func (p *Project) IsBackupSecret(name string) bool {
	return slices.ContainsFunc(p.Tree.Children, func(c tree.ChildSpec) bool {
		return c.Backup != nil && slices.Contains(slices.Collect(maps.Values(c.Backup.SecretEnv)), name)
	})
}

func readSmallFile(name string) ([]byte, error) {
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() { // a pipe might never end
		return nil, fmt.Errorf("%s is not a regular file", name)
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, tree.MaxSecret+1))
}

// ProgramsByService returns the programs of a tree by the ids of their workers, whether or not the tree has stages.
func ProgramsByService(t tree.Spec) map[string]*tree.Program {
	programs := make(map[string]*tree.Program)
	for id, c := range indexWorkers(t.Children) {
		programs[id] = c.Program
	}
	return programs
}

// containerOf returns the container of a program. It is empty if p is nil or has no image.
func containerOf(p *tree.Program) *tree.Container {
	if p == nil || p.Container == nil {
		return new(tree.Container)
	}
	return p.Container
}

// listVolumes returns the names of the volumes of a tree, sorted.
func listVolumes(t tree.Spec) (names []string) {
	for _, p := range ProgramsByService(t) {
		for _, v := range p.Volumes {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// StartTime returns how long the services may take to start, each after those that it depends on.
func (p *Project) StartTime() (longest time.Duration) {
	upAfter := make(map[string]time.Duration)
	for _, c := range p.Tree.Children { // each comes after its dependencies
		own := time.Minute
		if p.Tree.Update != nil {
			own = max(own, p.Tree.Update.Deadline)
		}
		if c.Program.Probe != nil {
			own = max(own, c.Program.Probe.StartTimeout)
		}
		upAfter[c.ID] = own
		for _, on := range c.StartsAfter {
			upAfter[c.ID] = max(upAfter[c.ID], upAfter[on.ID]+own)
		}
		longest = max(longest, upAfter[c.ID])
	}
	return longest
}

// IsMigration reports whether another service waits for the exit of a service.
func (p *Project) IsMigration(id string) bool {
	return slices.ContainsFunc(p.Tree.Children, func(c tree.ChildSpec) bool {
		return slices.Contains(c.StartsAfter, tree.StartCondition{ID: id, Until: tree.UntilFinished})
	})
}

// ListFinishedServers returns the paths of the workers that have a URL and have finished. It leaves out those that an update
// is going to start.
func (p *Project) ListFinishedServers(children []apitype.ChildStatus) (paths []string) {
	for _, ch := range children {
		isServer := slices.ContainsFunc(p.Tree.Children, func(c tree.ChildSpec) bool {
			return len(c.Sites) > 0 && !p.IsMigration(c.ID) && strings.HasPrefix(ch.Path+"/", p.Tree.Name+"/"+c.ID+"/")
		})
		if isServer && !ch.Supervisor && ch.Status == tree.PhaseFinished && ch.Turn == "" {
			paths = append(paths, ch.Path)
		}
	}
	return paths
}
