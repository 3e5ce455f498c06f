package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/syntax/envfile"
	"github.com/selfware/selfware/spec"
)

const shopWithEnvFile = "name: shop\nchildren: [{id: api, run: ./api, env_file: /etc/api.env}]\n"

func withEnvFormat(file, format string) string {
	return strings.Replace(file, "env_file:", "env_format: "+format+", env_file:", 1)
}

func TestDeployedChildKeepsItsEnvFormat(t *testing.T) {
	for _, format := range []string{"plain", "compose"} {
		cl := newWorld(t, 1).nodes[0].client(t)
		must(cl.Apply(t.Context(), "shop", withEnvFormat(shopWithEnvFile, format), ""))(t)
		if plan := must(cl.Plan(t.Context(), shopWithEnvFile))(t); len(plan.Changes) > 0 {
			t.Errorf("%s: the plan has %v", format, plan.Changes)
		}
		if done := must(cl.Apply(t.Context(), "shop", shopWithEnvFile, ""))(t); done.Revision != 1 {
			t.Errorf("%s: the file became revision %d", format, done.Revision)
		}
		renamedAndNew := strings.Replace(shopWithEnvFile, "{id: api,", "{id: new, run: ./new, env_file: /etc/new.env}, {id: web,", 1)
		must(cl.Apply(t.Context(), "shop", renamedAndNew, ""))(t)
		text := must(cl.Spec(t.Context(), "shop"))(t)
		stored := must(spec.Parse("", []byte(text)))(t)
		if got := strings.Join(envfile.ListWithoutFormat(&stored), " "); got != "shop/new" || !strings.Contains(text, "env_format: "+format) {
			t.Errorf("%s: the stored file is\n%s", format, text)
		}
		if plan := must(cl.Plan(t.Context(), text))(t); len(plan.Changes) > 0 {
			t.Errorf("%s: the stored file changes %v", format, plan.Changes)
		}
	}
}

func TestUnclearShippedEnvFileIsRefusedAtApply(t *testing.T) {
	image := "image: 'docker-archive:" + imageWithVersion(t, "1").Archive(t, "web:1") + "', "
	for _, keys := range []string{
		"run: ./api, files: ./build, env_file: conf/vars", "run: ../api, files: ./build, dir: conf, env_file: [-missing, -vars]",
		image + "mounts: {/app: ./build}, env_file: /app/conf/vars", image + "mounts: {/etc/api: ./build/conf/vars}, env_file: /etc/api",
	} {
		w, file := newImageWorld(t), "name: shop\nchildren: [{id: api, "+keys+"}]\n"
		w.write("build/conf/vars", []byte("PASSWORD=k7$hidden"))
		requireRefusal := func() {
			t.Helper()
			_, _, err := w.apply(file, upload.Options{})
			if err == nil || !strings.Contains(err.Error(), "PASSWORD in line 1") || strings.Contains(err.Error(), "hidden") {
				t.Fatalf("%s: got the error %v", keys, err)
			}
		}
		requireRefusal()
		w.write("build/conf/vars", []byte("PASSWORD='k7$hidden'"))
		w.mustApply(file)
		w.write("build/conf/vars", []byte("PASSWORD=k7$hidden"))
		requireRefusal()
		w.mustApply(withEnvFormat(file, "plain"))
		w.mustApply(file)
	}
}
