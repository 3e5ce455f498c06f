package importer

import (
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

// convertAtLevel converts a case for a cluster that has this level and runs this tree.
func convertAtLevel(t *testing.T, c imageCase, level int, running tree.Spec) *composedeploy.Project {
	t.Helper()
	file := filepath.Join(writeProject(t, map[string]string{compose.ClusterFile: "name: shop"}), "compose.yaml")
	p, err := ConvertProject(file, []byte(c.composeFile()), composedeploy.Options{
		FetchRunning: func(string) (tree.Spec, error) { return running, nil },
		FetchLevel:   func(string) (int, error) { return level, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestPortComesFirstIfTheNodeSetsIt(t *testing.T) {
	p := convertAtLevel(t, imageCase{keys: "ports: ['1:1', '2:2'], environment: {PORT: 2}"}, 7, tree.Spec{}).Tree.Children[0].Program
	if p.HasPortFromEnv() || p.Ports[0].Inside != 2 {
		t.Errorf("got the ports %+v and the container %+v", p.Ports, p.Container)
	}
}

func TestWhoSetsPortOfAService(t *testing.T) {
	const (
		two    = "ports: ['9100:9100', '8080:3000']"
		worker = "command: work"
		own    = "x-selfware: {ports: {web: {listen: 3000, url: 'http://a.test'}}}"
	)
	for _, c := range []struct {
		before      string // deployed first, at levelBefore
		levelBefore int
		keys        string
		isSetByNode bool
		inEnv       string
	}{
		{keys: two},
		{keys: "image: app"},
		{keys: two + ", " + own},
		{keys: two + ", environment: {PORT: 3000}", inEnv: "3000"},
		{keys: two + ", environment: {PORT: http}", inEnv: "http"},
		{keys: two + ", x-selfware: {env: {PORT: 3000}}", inEnv: "3000"},
		{keys: own, isSetByNode: true},
		{keys: two + ", x-selfware: {ports: {web: 5000}}", isSetByNode: true},
		{keys: two + ", environment: {PORT: 3000}, x-selfware: {liveness: {tcp: '127.0.0.1:$(PORT)'}}", isSetByNode: true},
		{keys: two + ", environment: {PORT: 3000}, x-selfware: {port_from: ports}", isSetByNode: true},

		{before: two, levelBefore: 7, keys: two + ", command: other", isSetByNode: true},
		{before: two, levelBefore: 7, keys: two + ", x-selfware: {port_from: env}"},
		{before: worker, levelBefore: 7, keys: two},
		{before: worker, levelBefore: 8, keys: own},
		{before: two + ", environment: {PORT: 3000}", levelBefore: 8, keys: two},
	} {
		var running tree.Spec
		if c.before != "" {
			running = convertAtLevel(t, imageCase{keys: c.before}, c.levelBefore, running).Tree
			if again := convertAtLevel(t, imageCase{keys: c.before}, 8, running).Tree; !reflect.DeepEqual(again, running) {
				t.Errorf("%+v: the unchanged service would restart", c)
			}
		}
		next := convertAtLevel(t, imageCase{keys: c.keys}, 8, running).Tree
		if p := next.Children[0].Program; slices.Contains(p.Variables(), "PORT") != c.isSetByNode || p.Env["PORT"] != c.inEnv {
			t.Errorf("%+v: the node sets %v, and env has %v", c, p.Variables(), p.Env)
		}
		if again := convertAtLevel(t, imageCase{keys: c.keys}, 8, next).Tree; !reflect.DeepEqual(again, next) {
			t.Errorf("%+v: a second deploy would restart the service", c)
		}
	}
}
