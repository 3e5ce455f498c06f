package importer

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
)

// allVariables has other values for the variables of the first deploy in compareDeploys.
const allVariables = "PW=v2\nNET=10.2.0.0/16\nN=4\nURL=db://${PW}@db\n"

func TestMissingVariableNeedsYes(t *testing.T) {
	const site = "expose: [80], x-selfware: {url: 'http://a.test', allow: ['${NET:-10.0.0.0/8}']}"
	for _, c := range []struct{ keys, dotenv, want string }{
		{site, "PW=v1", "variable NET has"},
		{site, "PW=v1\nNET=", "variable NET has"},
		{"image: 'a:${N:-2}'", "PW=v1", "variable N has"},
		{"scale: '${N:-1}'", "PW=v1", "variable N has"},
		{"environment: {A: '${PW}@${NET:-localhost}'}", "PW=v1", "variable NET has"},
		{"environment: {A: '${NET:+strict}'}", "PW=v1", "variable NET has"},
		{"environment: {A: '${UNSET:-${NET:-any}}'}", "PW=v1", "variable NET has"},
		{"environment: [NET]", "PW=v1", "variable NET has"},
		{"environment: {A: '${URL}'}", "URL=db://${PW:-dev}@db", "variable PW has"},
		{"env_file: .env", "PW=v1\nN=3\nURL=x\nNET=", "variable NET has"},
		{"env_file: .env", "# nothing", "variables N, NET, PW and URL have"},
		{"env_file: .env, command: 'sh -c \"serve $$NET\"'", "PW=v1\nN=3\nURL=x", "variable NET has"},
		{"build: {context: ., args: [NET]}", "PW=v1", "variable NET has"},
		{"build: {context: ., args: {A: '${NET:-x}'}}", "PW=v1", "variable NET has"},
		{"environment: {A: '${PW:-dev}', B: '${N:-1}', C: '${NET-}'}", "", "variables N, NET and PW have"},
	} {
		risks := listRisks(t, c.keys, c.keys, c.dotenv)
		if len(risks) != 1 || !risks[0].NeedsYes || !strings.Contains(risks[0].Change, c.want) {
			t.Errorf("%s with %q gives %v, want %q", c.keys, c.dotenv, risks, c.want)
		}
		if risks := listRisks(t, c.keys, c.keys, allVariables); len(risks) > 0 {
			t.Errorf("%s with other values gives %v", c.keys, risks)
		}
	}
}

func TestEverydayChangesOfVariablesAreNoRisk(t *testing.T) {
	for _, c := range []struct{ before, after, dotenv string }{
		{"environment: {A: '${UNSET:-1}', B: $PW}", "environment: {A: '${UNSET:-2}', B: $PW}", allVariables},
		{"environment: {A: '${NET:-x}'}", "user: a", "PW=v1"},
		{"environment: {A: '${NET:-x}'}", "environment: {A: '${RENAMED:-x}'}", "PW=v1"},
		{"environment: {A: $PW}, env_file: .env", "env_file: .env", allVariables},
		{"env_file: .env", "env_file: .env", "PW=v1"},
		{"env_file: [.env, {path: local.env, required: false}]", "env_file: [.env, {path: local.env, required: false}]", "PW=v1"},
		{"user: '${N}'", "user: a", "N=3\nPW=v1\nURL=${N}"},
	} {
		if risks := listRisks(t, c.before, c.after, c.dotenv); len(risks) > 0 {
			t.Errorf("from %s to %s, got %v", c.before, c.after, risks)
		}
	}
}

func TestMissingVariableOfARevisionWithoutARecord(t *testing.T) {
	for _, keys := range []string{
		"environment: {A: '${PW:-dev}'}", "environment: ['A=x${PW-}']", "environment: [PW]", "env_file: .env, command: 'echo $$PW'", "image: 'a:${PW:-latest}'",
		"command: 'db --password ${PW:-dev}'", "x-selfware: {env: {A: '${PW:-dev}'}}",
	} {
		for dotenv, want := range map[string]int{"NET=x\nN=1\nURL=x": 1, allVariables: 0} {
			c := compareDeploys(t, keys, keys, dotenv)
			c.RunningVariables = nil
			if risks := composedeploy.ListRisks(c).KeepHarmful(); len(risks) != want || want > 0 && !strings.Contains(risks[0].Remedy, "set PW ") {
				t.Errorf("%s with %q gives %v", keys, dotenv, risks)
			}
		}
	}
}

func TestSecondTreeGetsTheEnvFileOfTheFirst(t *testing.T) {
	dir := writeProject(t, map[string]string{compose.ClusterFile: "name: shop", ".env": "KEY=live", "live.env": "KEY=live", "test.env": "KEY=test"})
	convert := func(file, treeName, envFile string) *composedeploy.Project {
		p, text := convertFlat(dir, imageCase{keys: "env_file: " + file}, compose.Flags{ProjectName: treeName, EnvFiles: []string{filepath.Join(dir, envFile)}})
		if p == nil {
			t.Fatal(text)
		}
		return p
	}
	for _, c := range []struct {
		file, treeName string
		hasFirstTree   bool
		want           int
	}{
		{".env", "shop-test", false, 1}, {"live.env", "shop-test", true, 1},
		{"live.env", "shop-test", false, 0}, {"test.env", "shop-test", true, 0},
	} {
		p := convert(c.file, c.treeName, "test.env")
		deploy := composedeploy.Comparison{Next: p.Tree, Compose: p.Compose, Services: p.Services, Flags: p.Flags}
		if first := convert("live.env", "shop", "live.env"); c.hasFirstTree {
			deploy.OtherProjects = []composedeploy.OtherProject{{Tree: first.Tree, Variables: first.Compose.ListSetVariables()}}
		}
		if risks := composedeploy.ListRisks(deploy).KeepHarmful(); len(risks) != c.want || c.want > 0 && !strings.Contains(risks[0].Change, "as shop does") {
			t.Errorf("%+v: got %v", c, risks)
		}
		deploy.Running, deploy.RunningVariables = p.Tree, p.Compose.ListSetVariables()
		if risks := composedeploy.ListRisks(deploy); len(risks) > 0 {
			t.Errorf("%+v: the second deploy has %v", c, risks)
		}
		forgetful, _ := convertFlat(dir, imageCase{keys: "env_file: " + c.file}, compose.Flags{ProjectName: c.treeName})
		deploy.Compose, deploy.Flags = forgetful.Compose, forgetful.Flags
		if risks := composedeploy.ListRisks(deploy); len(risks) != 1 || !strings.Contains(risks[0].Change, "was deployed with --env-file") {
			t.Errorf("%+v: a deploy without the flag has %v", c, risks)
		}
	}
}
