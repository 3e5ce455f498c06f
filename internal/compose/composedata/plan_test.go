package composedata

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
)

// writeProject creates files in a new folder named shop. Git tracks those whose names begin with +.
func writeProject(t *testing.T, names string) string {
	dir := filepath.Join(t.TempDir(), "shop")
	index, count := []byte("DIRC\x00\x00\x00\x02...."), uint32(0)
	for name := range strings.FieldsSeq(names + " .git/index") {
		name, isTracked := strings.CutPrefix(name, "+")
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
		if isTracked {
			entry := append(binary.BigEndian.AppendUint16(make([]byte, 60), uint16(len(name))), name...)
			index, count = slices.Concat(index, entry, make([]byte, 8-len(entry)%8)), count+1
		}
	}
	binary.BigEndian.PutUint32(index[8:], count)
	must(t, os.WriteFile(filepath.Join(dir, ".git/index"), index, 0o600))
	return dir
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// planFor reads a file such as "a: ./x:/x ./y:/y:ro; b: ./x:/z", with further keys of the project after a line break.
// A word of a service that contains = is one of its keys.
func planFor(t *testing.T, dir, text string) (*Plan, error) {
	return New(loadProject(t, dir, text), dir)
}

func loadProject(t *testing.T, dir, text string) *compose.Project {
	services, rest, _ := strings.Cut(text, "\n")
	file := rest + "\nservices:\n"
	for service := range strings.SplitSeq(services, "; ") {
		words := strings.Fields(service)
		keys, mounts := "", ""
		for _, word := range words[1:] {
			if strings.Contains(word, "=") {
				keys += strings.Replace(word, "=", ": ", 1) + ", "
			} else if strings.HasPrefix(word, "{") {
				mounts += strings.ReplaceAll(word, ":", ": ") + ", "
			} else {
				mounts += "'" + word + "', "
			}
		}
		file += fmt.Sprintf("  %s {image: app, %svolumes: [%s]}\n", words[0], keys, mounts)
	}
	project, err := compose.Load(compose.Input{Dir: dir, Name: "compose.yaml", Text: file, LookUpEnv: func(string) (string, bool) { return "", false }})
	must(t, err)
	return project
}

// describeMounts returns words such as a:/data=a-data/sub,shared,ro for a volume, and a:/app=./src for a shipped path.
// First content follows "<".
func describeMounts(p *Plan) string {
	var words []string
	for service, mounts := range p.Mounts {
		for _, m := range mounts {
			what := strings.Replace(m.Source, p.Dir, ".", 1)
			if m.Kind == Data {
				what = filepath.Join(m.Volume.Name, m.Subfolder) + map[bool]string{true: ",shared"}[m.Volume.IsShared] + map[bool]string{true: ",ro"}[m.IsReadOnly]
			} else if m.Kind != Shipped {
				what += "," + string(m.Kind)
			}
			if m.FirstContent != "" {
				what += "<" + strings.Replace(m.FirstContent, p.Dir, ".", 1) + map[bool]string{true: ",later"}[m.CanContentWait]
			}
			words = append(words, service+":"+m.Target+"="+what)
		}
	}
	slices.Sort(words)
	return strings.Join(words, " ")
}

func TestWhatMountsBecome(t *testing.T) {
	for name, c := range map[string]struct{ files, project, want string }{
		"used folder":     {"state/orders", "a: ./state:/app/state", "a:/app/state=a-state"},
		"tracked folder":  {"+conf/a.conf conf/b.conf conf/__pycache__/x", "a: ./conf:/etc/a", "a:/etc/a=./conf"},
		"placeholder":     {"+state/.gitignore state/x", "a: ./state:/s", "a:/s=a-s"},
		"files":           {"a.conf acme.json +notes", "a: ./a.conf:/1 ./acme.json:/2 ./notes:/3", "a:/1=./a.conf a:/2=a-2/acme.json a:/3=./notes"},
		"reader":          {"up/x", "web: ./up:/app/up; front: ./up:/www:ro", "front:/www=web-up,shared,ro web:/app/up=web-up,shared"},
		"nested":          {"d/tv/x", "a: ./d:/d; b: ./d/tv:/tv ./d/tv/x:/x:ro", "a:/d=a-d,shared b:/tv=a-d/tv,shared b:/x=a-d/tv/x,shared,ro"},
		"backup":          {"d/db/x", "db: ./d/db:/data; z: ./d:/b:ro", "db:/data=db-data,shared z:/b/db=db-data,shared,ro"},
		"backup and more": {"d/db/x d/y", "db: ./d/db:/data; z: ./d:/b:ro", "db:/data=db-data,shared z:/b/db=db-data,shared,ro z:/b=./d"},
		"data in code": {"+src/a.php +src/pub/i.php src/pub/up/x +src/log/.keep", "a: ./src:/app; n: ./src/pub:/www:ro",
			"a:/app/log=a-log a:/app/pub/up=a-up,shared a:/app=./src n:/www/up=a-up,shared,ro n:/www=./src/pub"},
		"stray file":       {"+a.py .coverage +lib/.keep", "a: .:/app", "a:/app/log=./log,scratch a:/app/tmp=./tmp,scratch a:/app=."},
		"covered data":     {"+src/a.php src/up/x", "a: ./src:/app up:/app/up", "a:/app/up=up a:/app=./src"},
		"data beside code": {"+src/a.py +src/lib/b.py src/a.db src/up/x", "a: ./src:/app", "a:/app/a.py=./src/a.py a:/app/lib=./src/lib a:/app=a-app"},
		"project as data":  {"pg/x", "a: .:/app; db: ./pg:/data", "a:/app/pg=db-data,shared a:/app=a-app db:/data=db-data,shared"},
		"machine":          {"", "a: /srv/none:/x /opt/none:/y:ro /dev/fuse:/z", "a:/x=a-x a:/y=/opt/none,host a:/z=/dev/fuse,"},
		"subpath":          {"", "a: {source:v,target:/x,volume:{subpath:s}}", "a:/x=v-s"},
		"subpath and all":  {"", "a: {source:v,target:/x,volume:{subpath:s}}; b: v:/v", "a:/x=v/s,shared b:/v=v,shared"},
		"replicas":         {"", "a: scale=2 v:/v /own", "a:/own=a-own a:/v=v,shared"},
		"volumes_from":     {"", "z: /d; a: volumes_from=['z:ro']", "a:/d=z-d,shared,ro z:/d=z-d,shared"},
		"bound volume":     {"d/x", "a: v:/v; b: ./d:/d\nvolumes: {v: {driver_opts: {o: bind, device: ./d}}}", "a:/v=v,shared b:/d=v,shared"},
		"extension": {"+c/a.conf s/x +src/a.py", "a: ./c:/c ./s:/s ./src:/app\nx-selfware-volumes: {./c: data, s: shipped, ./src/tmp: data}",
			"a:/app/tmp=a-tmp a:/app=./src a:/c=a-c a:/s=./s"},

		"same last name":         {"", "z: ./z:/data; a: ./p:/a/plugins ./q:/a/client/plugins", "a:/a/client/plugins=a-client-plugins a:/a/plugins=a-plugins z:/data=z-data"},
		"name of version 0.3":    {"etc/x lib/x", "a: ./etc:/etc/app ./lib:/var/lib/app", "a:/etc/app=a-etc-app a:/var/lib/app=a-app"},
		"worker changes no name": {"", "cron: command=x ./u:/u; web: ./u:/u", "cron:/u=web-u,shared web:/u=web-u,shared"},
	} {
		plan, err := planFor(t, writeProject(t, c.files), c.project)
		must(t, err)
		if got := describeMounts(plan); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
	}
}

func TestWhereTheDataIs(t *testing.T) {
	dir := writeProject(t, "pg/x")
	plan, err := planFor(t, dir, "a: .:/app ./pg:/pg v:/v n:/n e:/e\nvolumes: {n: {name: other}, e: {external: true}}")
	must(t, err)
	var got []string
	for _, v := range plan.Volumes {
		got = append(got, fmt.Sprint(v.Name, "=", strings.Replace(v.Path, dir, ".", 1), v.DockerName, v.Excluded))
	}
	if want := "a-app=.[pg] a-pg=./pg[] e=e[] n=other[] v=shop_v[]"; strings.Join(got, " ") != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestMistakesInTheExtension(t *testing.T) {
	for value, want := range map[string]string{"[./x]": "must be a map", "{./x: volume}": "must be data, shipped, scratch or host", "{./y: data}": `no service mounts "./y"`} {
		if _, err := planFor(t, writeProject(t, ""), "a: ./x:/x\n"+Extension+": "+value); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", value, err, want)
		}
	}
}
