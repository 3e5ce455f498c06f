package importer

import (
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

// convertWithRunning converts a case for a cluster that runs this tree.
func convertWithRunning(t *testing.T, c imageCase, running tree.Spec) *composedeploy.Project {
	t.Helper()
	return convertAtLevel(t, c, running, release.Level)
}

func convertAtLevel(t *testing.T, c imageCase, running tree.Spec, level int) *composedeploy.Project {
	t.Helper()
	file := filepath.Join(writeProject(t, map[string]string{compose.ClusterFile: "name: shop"}), "compose.yaml")
	p, err := ConvertProject(file, []byte(c.composeFile()), composedeploy.Options{
		FetchRunning: func(string) (tree.Spec, error) { return running, nil },
		FetchLevel:   func() (int, error) { return level, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// portFromNode gives a service the PORT that it has if version 0.8 has deployed it.
const portFromNode = ", x-selfware: {port_from: ports}"

func TestPortComesFirstIfTheNodeSetsIt(t *testing.T) {
	p := convertWithRunning(t, imageCase{keys: "ports: ['1:1', '2:2'], environment: {PORT: 2}" + portFromNode}, tree.Spec{}).Tree.Children[0].Program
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
		before      string // deployed first, with onlyBefore
		onlyBefore  string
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

		{before: two, onlyBefore: portFromNode, keys: two + ", command: other", isSetByNode: true},
		{before: two, onlyBefore: portFromNode, keys: two + ", x-selfware: {port_from: env}"},
		{before: worker, onlyBefore: portFromNode, keys: two},
		{before: worker, keys: own},
		{before: two + ", environment: {PORT: 3000}", keys: two},
	} {
		var running tree.Spec
		if c.before != "" {
			running = convertWithRunning(t, imageCase{keys: c.before + c.onlyBefore}, running).Tree
			if again := convertWithRunning(t, imageCase{keys: c.before}, running).Tree; !reflect.DeepEqual(again, running) {
				t.Errorf("%+v: the unchanged service would restart", c)
			}
		}
		next := convertWithRunning(t, imageCase{keys: c.keys}, running).Tree
		if p := next.Children[0].Program; slices.Contains(p.Variables(), "PORT") != c.isSetByNode || p.Env["PORT"] != c.inEnv {
			t.Errorf("%+v: the node sets %v, and env has %v", c, p.Variables(), p.Env)
		}
		if again := convertWithRunning(t, imageCase{keys: c.keys}, next).Tree; !reflect.DeepEqual(again, next) {
			t.Errorf("%+v: a second deploy would restart the service", c)
		}
	}
}
