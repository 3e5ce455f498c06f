package composedeploy

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/syntax/composeenv"
	"github.com/selfware/selfware/tree"
)

// loadBuilds returns a project in a new folder. All of its services have image and build.
func loadBuilds(t *testing.T, treeName, services string) *Project {
	p := &Project{Dir: t.TempDir(), Tree: tree.Spec{Name: treeName}}
	var err error
	p.Compose, err = compose.Load(compose.Input{
		Dir: p.Dir, Name: "compose.yaml", Text: "services: {" + services + "}", LookUpEnv: composeenv.FromMap(nil),
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range p.Compose.Services {
		p.Builds = append(p.Builds, Build{s, s.Image + ":latest"})
	}
	return p
}

func TestSharedImageIsBuiltOnce(t *testing.T) {
	const shared = "a: {image: app, build: .}, b: {image: app, build: {context: .}}, "
	for other, want := range map[string]string{
		"c: {image: c, build: ., depends_on: [b]}":                                      "a c",
		"c: {image: app, build: {args: [X=1]}}":                                         "(a) c",
		"c: {image: c, build: {additional_contexts: ['x=service:b']}}":                  "b c",
		"c: {image: c, build: {additional_contexts: {x: 'service:a', y: 'service:b'}}}": "(a) b c",
	} {
		p := loadBuilds(t, "shop", shared+other)
		steps := p.planBuilds(nil)
		file, _ := p.formatBuildFile(steps, nil)
		var built []string
		for _, s := range steps {
			built = append(built, map[bool]string{true: s.Name, false: "(" + s.Name + ")"}[s.isDeployed])
			if strings.Count(file, s.temporaryName) != 1 {
				t.Errorf("%s does not have a name of its own in %s", s.Name, file)
			}
		}
		if strings.Join(built, " ") != want || strings.Contains(file, `"b"`) != slices.Contains(built, "b") {
			t.Errorf("with %s, got %q, want %s; the file is %s", other, built, want, file)
		}
	}
}

// fakeDocker keeps each name of an image as a file that contains the image's id.
const fakeDocker = `#!/bin/sh
cd "${0%/*}" || exit
case $1 in
tag) cp "$2" "$3" ;;
rmi) shift 2; rm "$@" ;;
image) test -f "$3" && echo "[{\"RepoTags\": [\"$(grep -lxFf "$3" -- * | paste -sd, - | sed 's/,/","/g')\"]}]" ;;
esac
`

func TestWhichEarlierBuildIsTaken(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(dir+"/"+name, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	write("docker", fakeDocker)
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	project := func(name, args string) *Project {
		return loadBuilds(t, name, "a: {image: app, build: {args: ["+args+"]}}")
	}
	build := func(p *Project, id string) {
		steps := p.planBuilds(nil)
		write(steps[0].temporaryName, id)
		if err := p.RenameImages(t.Context(), &BuiltImages{steps: steps}); err != nil {
			t.Fatal(err)
		}
	}
	live := project("live", "A=1, B=2")
	expect := func(id string, risks, warnings int) {
		t.Helper()
		found := live.FindEarlierBuilds(t.Context(), nil)
		got, _ := os.ReadFile(dir + "/" + cmp.Or(found.Names["app:latest"], "app:latest"))
		listed := ListRisks(Comparison{ImageChoices: found.Choices, ChangedImages: []string{"docker-daemon:app:latest"}})
		if string(got) != id || len(listed) != risks || len(found.Warnings) != warnings {
			t.Errorf("got the image %s, want %s: %+v", got, id, found)
		}
		if listed := ListRisks(Comparison{ImageChoices: found.Choices}); listed != nil {
			t.Errorf("an image that runs already is the risk %q", listed)
		}
	}
	build(project("test", "A=other"), "first")
	expect("first", 0, 1)
	build(live, "own")
	expect("own", 0, 0)
	build(project("test", "B=2, A=1"), "tested")
	expect("tested", 1, 0)
	build(project("test", "A=third"), "different")
	expect("own", 1, 1)
	write("app:latest", "by-hand")
	expect("by-hand", 0, 0)
	write(project("test", "").nameForTree("app:latest"), "by-hand") // version 0.6 recorded no settings
	expect("own", 1, 1)
	if names, _ := filepath.Glob(dir + "/*:" + settingsTag + "*"); len(names) != 2 {
		t.Errorf("the two trees have left the tags %q", names)
	}
}
