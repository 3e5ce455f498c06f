package importer

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composecopy"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

// mountCase is a deploy of the project shop. existing has the names of its volumes in the cluster, separated by spaces.
type mountCase struct {
	running, services, existing string
	flags                       compose.Flags
}

// convert returns the project, and the result of CheckVolumes.
func (c mountCase) convert(t *testing.T, dir string) (*composedeploy.Project, error) {
	const top = "name: shop\nvolumes: {ext: {external: true}, own: {name: uploads}}\n"
	var running tree.Spec
	var p *composedeploy.Project
	for _, services := range []string{c.running, c.services} {
		if services == "" {
			continue
		}
		o := composedeploy.Options{Flags: c.flags, FetchRunning: func(string) (tree.Spec, error) { return running, nil }}
		var err error
		p, err = ConvertProject(filepath.Join(dir, "compose.yaml"), []byte(top+"services: {"+services+"}"), o)
		must(t, err)
		running = p.Tree
	}
	return p, p.CheckVolumes(func() (volumes []apitype.Volume, _ error) {
		for name := range strings.FieldsSeq(c.existing) {
			volumes = append(volumes, apitype.Volume{Name: name, Node: "n2"})
		}
		return volumes, nil
	})
}

func mounting(service, mounts string) string {
	return service + ": {image: x, volumes: [" + mounts + "]}"
}

// checkText fails unless got contains want, and is empty if want is.
func checkText(t *testing.T, name, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func TestVolumesThatMustExist(t *testing.T) {
	dir := writeProject(t, map[string]string{".gitignore": "*.json", "acme.json": "", "other.json": ""})
	external, file := mounting("a", "'ext:/e'"), mounting("a", "'./acme.json:/acme.json'")
	for name, c := range map[string]struct {
		mountCase
		want string
	}{
		"external":          {mountCase{services: external, existing: "blog/ext shop/ext2"}, "`selfware-node volumes import shop --compose"},
		"beside a volume":   {mountCase{services: mounting("a", "'ext:/e', 'own:/o'"), existing: "shop/own"}, "import shop/ext FILE --node n2`"},
		"imported":          {mountCase{services: external, existing: "shop/ext"}, ""},
		"removed meanwhile": {mountCase{running: external, services: external}, "import shop/ext --compose"},
		"untracked file":    {mountCase{services: file}, `"./acme.json" is data`},
		"missing file":      {mountCase{services: mounting("a", "'./new.json:/new.json'")}, "create it if it is missing"},
		"file in a folder":  {mountCase{services: mounting("a", "'./d:/d', './d/x.json:/x.json:ro'")}, `"./d/x.json" is data`},
		"imported file":     {mountCase{services: file, existing: "shop/a-acme-json"}, ""},
		"running file":      {mountCase{running: file, services: file}, ""},
		"renamed file":      {mountCase{running: file, services: mounting("a", "'./other.json:/acme.json'"), existing: "shop/a-acme-json"}, "keep that path"},
	} {
		_, err := c.convert(t, dir)
		checkText(t, name, strings.TrimPrefix(fmt.Sprint(err), "<nil>"), c.want)
	}
}

func TestRunningDatabaseFileIsARisk(t *testing.T) {
	dir := writeProject(t, map[string]string{".gitignore": "store", "store": ""})
	services := mounting("a", "'./store:/app/my store'")
	first, _ := mountCase{services: services}.convert(t, dir)
	must(t, os.WriteFile(dir+"/store", []byte("SQLite format 3\x00"), 0o600))
	o := composedeploy.Options{FetchRunning: func(string) (tree.Spec, error) { return first.Tree, nil }}
	p, err := ConvertProject(dir+"/compose.yaml", []byte("name: shop\nservices: {"+services+"}"), o)
	must(t, err)
	must(t, p.CheckVolumes(func() ([]apitype.Volume, error) {
		return []apitype.Volume{{Name: "shop/a-my-store", Node: "n2"}, {Name: "shop/dbdata"}}, nil
	}))
	const command = `exec shop/a -- sh -c 'cd /app && tar -cf - ./'\''my store'\''*' | selfware-node volumes import shop/dbdata2 --node n2`
	checkText(t, "the risk", fmt.Sprint(p.ListRisksOfLoneDatabases().KeepHarmful()), command)
}

// useDockerWithData puts a docker on the PATH. Its volumes have a file, unless their names contain "empty" or begin with e. Its
// container of the service db was created in the year 2000, and has an anonymous volume at /anonymous and at each /NAME/data.
func useDockerWithData(t *testing.T) {
	type mount struct{ Name, Destination string }
	mounts := []mount{{strings.Repeat("e", 64), "/empty/data"}}
	for i, target := range []string{"/anonymous", "/nested/data", "/code/data", "/code/node_modules"} {
		mounts = append(mounts, mount{strings.Repeat(fmt.Sprint(i), 64), target})
	}
	listed, err := json.Marshal(mounts)
	must(t, err)
	files := map[string]string{"docker": `#!/bin/sh
		cd "${0%/*}"
		case $1 in
		ps|import) echo id;;
		volume) echo shop_db shop_empty uploads;;
		container) cat containers;;
		create) printf '%s\n' "$@" >created; echo id;;
		cp) place=${2#id:}; if grep -q "^\(e\|.*empty\).*:${place%/.}:" created; then cat empty.tar; else cat full.tar; fi;;
		esac`,
		"containers": `[{"Name": "/db-1", "Created": "2000-01-01T00:00:00Z", "Mounts": ` + string(listed) + `,
			"Config": {"Labels": {"com.docker.compose.project": "shop", "com.docker.compose.service": "db"}}}]`,
	}
	for name, kind := range map[string]byte{"empty.tar": tar.TypeDir, "full.tar": tar.TypeReg} {
		var archive bytes.Buffer
		w := tar.NewWriter(&archive)
		must(t, w.WriteHeader(&tar.Header{Name: "a", Typeflag: kind}))
		must(t, w.Close())
		files[name] = archive.String()
	}
	dir := writeProject(t, files)
	must(t, os.Chmod(dir+"/docker", 0o700))
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

func TestDataLeftBehind(t *testing.T) {
	useDockerWithData(t)
	dir := writeProject(t, map[string]string{".gitignore": "up/\nkept/", "up/a/b.jpg": "", "kept/.gitkeep": "", "pg/PG_VERSION": "", "src/a.py": "", "x.env": ""})
	web, db := "web: {image: x}", mounting("db", "'db:/db'")
	staging := compose.Flags{ProjectName: "staging", Profiles: []string{"p"}, EnvFiles: []string{dir + "/x.env"}}
	for name, c := range map[string]struct {
		mountCase
		want string
	}{
		"named":              {mountCase{services: db}, "shop_db; to avoid that, stop the project's containers, and copy the data with `selfware-node volumes import shop --compose DIR/compose.yaml --flat`"},
		"with its own name":  {mountCase{services: mounting("db", "'own:/db'")}, "Docker's volume uploads"},
		"anonymous":          {mountCase{services: mounting("db", "/anonymous")}, "Docker's volume 0000"},
		"nested":             {mountCase{services: mounting("db", "'empty:/nested'")}, `"/nested/data"`},
		"with flags":         {mountCase{services: db, flags: staging}, "import staging --compose DIR/compose.yaml --flat --env-file DIR/x.env --profile p`"},
		"folder":             {mountCase{services: mounting("a", "'./up:/up'")}, `such as "./up/a/b.jpg"`},
		"folder without git": {mountCase{services: "a: {image: 'postgres:17', volumes: ['./pg:/var/lib/postgresql/data']}"}, "PG_VERSION"},
		"partly imported":    {mountCase{services: mounting("db", "'db:/db', 'own:/up'"), existing: "shop/own"}, "import shop/db --compose"},
		"moves later":        {mountCase{running: web, services: web + ", " + db}, "import shop/db --compose"},

		"imported":      {mountCase{services: db, existing: "shop/db"}, ""},
		"no data":       {mountCase{services: mounting("db", "'empty:/empty', 'new:/new', './kept:/kept', /code/node_modules")}, ""},
		"after --yes":   {mountCase{running: db, services: db}, ""},
		"tried locally": {mountCase{running: web, services: web + ", " + mounting("new", "'db:/db', './up:/up'")}, ""},
	} {
		p, err := c.convert(t, dir)
		must(t, err)
		risks, warning := p.ListDataLeftBehind(t.Context(), time.Now)
		for _, r := range risks.KeepHarmful() {
			warning += r.String()
		}
		checkText(t, name, strings.ReplaceAll(warning, dir, "DIR"), c.want)
	}
	p, _ := mountCase{running: web, services: web + ", " + db}.convert(t, dir)
	if risks, _ := p.ListDataLeftBehind(t.Context(), func() time.Time { return time.Unix(1, 0) }); len(risks) > 0 {
		t.Errorf("a container that is newer than the tree gives %v", risks)
	}
}

func TestDeployGoesOnWithoutDocker(t *testing.T) {
	dir := writeProject(t, map[string]string{"broken/docker": "#!/bin/sh\nexit 1"})
	must(t, os.Chmod(dir+"/broken/docker", 0o700))
	for path, want := range map[string]string{dir: "", dir + "/broken": "cannot tell whether Docker has data"} {
		t.Setenv("PATH", path)
		p, _ := mountCase{services: mounting("db", "'db:/db'")}.convert(t, dir)
		risks, warning := p.ListDataLeftBehind(t.Context(), time.Now)
		checkText(t, path, warning, want)
		if len(risks) > 0 {
			t.Errorf("got %v", risks)
		}
	}
}

func TestCopyLeavesOutNoNestedVolume(t *testing.T) {
	useDockerWithData(t)
	dir := writeProject(t, map[string]string{"a.py": ""})
	for mounts, want := range map[string]string{
		"'db:/nested'":               "add `\"/nested/data\"` to the volumes of db",
		"'.:/code'":                  "add `\"/code/data\"` to the volumes of db",
		"'db:/nested', /nested/data": "db-data: Docker's volume 1111",
		"'.:/code', /code/data":      "db-data: Docker's volume 2222",
		"'db:/empty'":                "db: Docker's volume shop_db",
	} {
		p, _ := mountCase{services: mounting("db", mounts)}.convert(t, dir)
		found, err := composecopy.Find(t.Context(), p.Data, p.Data.Volumes)
		got := fmt.Sprint(err)
		for _, origin := range found.Origins {
			got += " " + origin.Volume + ": " + origin.Description
		}
		checkText(t, mounts, got, want)
	}
}
