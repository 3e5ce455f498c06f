package risk

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func parseChildren(t *testing.T, children string) tree.Spec {
	t.Helper()
	parsed, err := spec.Parse("shop.yaml", []byte("name: shop\nchildren: ["+children+"]"))
	if err != nil {
		t.Fatalf("%s: %v", children, err)
	}
	return parsed
}

// compareFiles takes the children of two tree files. The volumes of the first exist.
func compareFiles(t *testing.T, before, after string) List {
	t.Helper()
	c := Comparison{Running: parseChildren(t, before), Next: parseChildren(t, after)}
	c.Running.EachProgram(func(_ string, p *tree.Program) {
		for _, v := range p.Volumes {
			c.Volumes = append(c.Volumes, v.FullName("shop", ""))
		}
	})
	return Compare(c, TreeFileAdvisor{})
}

const (
	db   = "{id: db, run: db, volumes: [data]}"
	web  = "{id: web, run: web, ports: {http: {at: 8000, url: 'http://a.test', allow: [10.0.0.0/8]}}}"
	idle = "{id: idle, run: idle}"
)

func TestHarmfulEditsOfTreeFiles(t *testing.T) {
	const inFiles, inImage = "{id: db, run: db, files: ./db, volumes: ", "{id: db, image: db, volumes: "
	for _, c := range []struct{ before, after, want string }{
		{db, "{id: db, run: db}", "db no longer has the volume data"},
		{db, "{id: db, run: db, volumes: [typo]}", "db no longer has the volume data"},
		{db, "{id: db, image: db}", "db no longer has the volume data"},
		{db, "{id: back, supervisor: {}, children: [{id: db, run: db}]}", "db no longer has the volume data"},
		{db, "{id: a, supervisor: {}, children: [{id: db, run: db}]}, {id: db, run: db}", "shop/db no longer has the volume data"},
		{db + ", " + idle, "{id: db, run: db}, {id: idle, run: idle, volumes: [data]}", "db no longer has the volume data"},
		{db, "{id: store, run: store, volumes: [store]}", "data is left unused, while store will start empty"},
		{db, "{id: db, run: db, volumes: [data], replicas: 2}", "only the first has the data of the volume data"},
		{db, "{id: store, run: db, volumes: [data], replicas: 2}", "only the first has the data of the volume data"},
		{db, "{id: db, run: db, volumes: [data], each_node: true}", "only the first has the data of the volume data"},
		{"{id: db, pool: {template: {run: db, volumes: [data]}}}", "{id: db, pool: {named: true, template: {run: db, volumes: [data]}}}", "none has the data"},
		{"{id: db, run: db, volumes: [data], replicas: 3}", "{id: db, run: db, volumes: [data], replicas: 2}", "no longer uses all"},
		{inFiles + "{data: storage}}", inFiles + "{data: typo}}", "the volume data at storage"},
		{inImage + "{data: /data}}", inImage + "{data: /typo}}", "the volume data at /data"},
		{inImage + "{data: /data}}", inImage + "{data: /data}, scratch: [/data/x]}", "hides what the volume data has"},
		{"{id: db, run: db, volumes: [data], mirror: 1GiB}", db, "loses its mirror; to avoid that, give db `mirror: 1024MiB`"},
		{"{id: db, run: db, volumes: [data], backup: {schedule: '@daily'}}", db, "the backups of the volume data end"},
		{web, "{id: web, run: web, ports: {http: {at: 8000, url: 'http://a.test'}}}", "give the port http of web `allow: [\"10.0.0.0/8\"]`"},
		{web, "{id: www, run: web, ports: {http: {at: 8000, url: 'http://a.test'}}}", "a.test loses its list"},
		{web, "{id: web, run: web, ports: {http: {at: 8000, publish: 8080}}}", "a.test loses its list"},
	} {
		harmful := compareFiles(t, c.before, c.after).KeepHarmful()
		if len(harmful) != 1 || !strings.Contains(harmful[0].String(), c.want) {
			t.Errorf("from %s to %s, got %v, want %q", c.before, c.after, harmful, c.want)
		}
		if again := compareFiles(t, c.after, c.after); len(again) > 0 {
			t.Errorf("the second deploy of %s has the risks %v", c.after, again)
		}
	}
}

func TestEverydayEditsOfTreeFilesNeedNoYes(t *testing.T) {
	for _, c := range []struct {
		before, after string
		mild          int
	}{
		{db, "{id: db, run: newer, volumes: [data, cache]}", 0},
		{db, db + ", {id: queue, run: queue, volumes: [jobs], replicas: 3}", 0},
		{db, "{id: back, supervisor: {}, children: [" + db + "]}", 0},
		{db, "{id: db, image: db, volumes: {data: /data}}", 0},
		{db, "{id: store, run: db, volumes: [data]}", 1},
		{db + ", " + idle, idle, 1},
		{"{id: db, run: db, volumes: [data], replicas: 2}", "{id: db, run: db, volumes: [data], replicas: 3}", 0},
		{web, "{id: web, run: web, ports: {http: {at: 8000, url: 'http://a.test', allow: [10.0.0.0/8, 192.168.0.0/16]}}}", 0},
		{web, web + ", {id: mail, run: mail, ports: {smtp: {at: 8025, publish: 25}}}", 0},
		{web, "{id: web, run: web, ports: {http: {at: 8000}}}", 1},
		{web + ", " + idle, idle, 2},
		{"{id: a, supervisor: {}, children: [{id: mail, run: mail, ports: {smtp: {at: 8025, publish: 25}}}]}", "{id: a, supervisor: {}, children: [{id: mail, run: newer, ports: {smtp: {at: 8025, publish: 25}}}]}", 0},
	} {
		if risks := compareFiles(t, c.before, c.after); len(risks) != c.mild || len(risks.KeepHarmful()) > 0 {
			t.Errorf("from %s to %s, got %v, want %d mild risks", c.before, c.after, risks, c.mild)
		}
	}
}

func TestVolumeThatDoesNotExistHasNoRisk(t *testing.T) {
	c := Comparison{
		Running: parseChildren(t, "{id: db, run: db, volumes: [data], mirror: 1GiB, backup: {schedule: '@daily'}}"),
		Next:    parseChildren(t, "{id: db, run: db, volumes: [orders]}"),
		Volumes: []string{"shop/database", "blog/data"},
	}
	if risks := Compare(c, TreeFileAdvisor{}); len(risks) > 0 {
		t.Errorf("got %v", risks)
	}
}

func TestChangedNameOfAnExistingVolumeIsHarmful(t *testing.T) {
	for _, c := range []struct {
		old, now string
		volumes  []string
		want     int
	}{
		{"test", "live", []string{"shop/data"}, 1},
		{"", "live", []string{"shop/data"}, 0},
		{"live", "live", []string{"shop/data"}, 0},
		{"test", "live", nil, 0},
	} {
		running, next := parseChildren(t, db), parseChildren(t, db)
		running.VolumeNames, next.VolumeNames = map[string]string{"data": c.old}, map[string]string{"data": c.now}
		got := Compare(Comparison{Running: running, Next: next, Volumes: c.volumes}, TreeFileAdvisor{})
		if len(got) != c.want || c.want > 0 && Code(got[0].Code) != VolumeName {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
