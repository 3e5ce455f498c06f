package api_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/importer"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// projectWorld deploys the Compose project shop, from machines that have no cache unless cacheDir is set.
type projectWorld struct {
	*filesWorld
	registry *imagetest.Registry
	host     string // of a proxy before the registry
	blobs    atomic.Int32
	cacheDir string
	// ignoresImages deploys as version 0.8 did.
	ignoresImages bool
}

// deployment is the result of a deploy.
type deployment struct {
	*composedeploy.Project
	restarted string // the ids of the services, with spaces between them
	programs  map[string]*tree.Program
	stored    tree.Spec
	warnings  string
	downloads int32
}

func newProjectWorld(t *testing.T) *projectWorld {
	need.Root(t)
	if runtime.GOARCH != "amd64" {
		t.Skip("the stores of a filesWorld are for amd64")
	}
	w := &projectWorld{filesWorld: newFilesWorld(t, 1), registry: imagetest.Serve(t, nil)}
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: w.registry.Host})
	proxy := httptest.NewServer(http.HandlerFunc(func(answer http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/blobs/") {
			w.blobs.Add(1)
		}
		r.SetBasicAuth(imagetest.RegistryUser, imagetest.RegistryPassword)
		forward.ServeHTTP(answer, r)
	}))
	t.Cleanup(proxy.Close)
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	w.host = proxy.Listener.Addr().String()
	return w
}

// imageWithCheck returns an image whose HEALTHCHECK runs a command, unless that is "".
func imageWithCheck(t *testing.T, version, command string) imagetest.Image {
	o := imagetest.Options{Files: []imagetest.File{{Path: "/app", Data: "#!/bin/sh\n# " + version}}, Config: layout.Config{Cmd: []string{"/app"}}}
	if command != "" {
		o.HealthCheck = &v1.HealthConfig{Test: []string{"CMD-SHELL", command}, Interval: 7 * time.Second, StartPeriod: 20 * time.Minute}
	}
	return imagetest.Image{}.With(t, o)
}

func (w *projectWorld) fetchRunning(name string) (tree.Spec, error) {
	text, err := w.client().Spec(w.t.Context(), name)
	if err != nil {
		return tree.Spec{}, nil // before the first deploy
	}
	return spec.Parse("", []byte(text))
}

// deploy applies a project with these services, in which REGISTRY stands for the registry's address.
func (w *projectWorld) deploy(t *testing.T, services string) (d deployment) {
	t.Helper()
	path, text := filepath.Join(w.dir, "compose.yaml"), "name: shop\nservices: {"+strings.ReplaceAll(services, "REGISTRY", w.host)+"}"
	d.Project = must(importer.ConvertProject(path, []byte(text), composedeploy.Options{FetchRunning: w.fetchRunning}))(t)
	file := upload.File{Path: path, Text: d.Text}
	if !w.ignoresImages {
		file.HealthChecks, file.PulledImages = d.Project, d.PulledImages
	}
	before := w.listEpochs()
	w.blobs.Store(0)
	d.warnings = strings.Join(d.Warnings, "\n")
	options := upload.Options{CacheDir: w.cacheDir, Warn: func(_, warning string) { d.warnings += warning }}
	if _, _, err := upload.Apply(t.Context(), w.client(), file, options); err != nil {
		t.Fatal(err)
	}
	d.stored, d.downloads = must(w.fetchRunning("shop"))(t), w.blobs.Load()
	d.programs = composedeploy.ProgramsByService(d.stored)
	var restarted []string
	for _, c := range spec.Diff(&d.Running, &d.stored) {
		if c.Kind == spec.Changed && c.Effect != spec.NoRestart {
			restarted = append(restarted, strings.TrimPrefix(c.Path, "shop/"))
		}
	}
	if after := w.listEpochs(); len(restarted) == 0 && len(after) == len(before) && !slices.Equal(after, before) {
		t.Errorf("the plan restarts nothing, but the runs were %v and are %v", before, after)
	}
	d.restarted = strings.Join(restarted, " ")
	return d
}

func (w *projectWorld) listEpochs() (epochs []uint64) {
	status, _ := w.client().Tree(w.t.Context(), "shop") // there may be no tree yet
	for _, c := range status.Children {
		epochs = append(epochs, uint64(c.Epoch))
	}
	return epochs
}

// expect compares the restarted services, the script of the readiness check of db, and a part of the warnings.
func (d deployment) expect(t *testing.T, restarted, script, warning string) deployment {
	t.Helper()
	got := ""
	if check := d.programs["db"].Readiness; check != nil && len(check.Exec) > 0 {
		got = check.Exec[len(check.Exec)-1]
	}
	if d.restarted != restarted || got != script || !strings.Contains(d.warnings, warning) || warning == "" && d.warnings != "" {
		t.Errorf("restarted %q, with the check %q and the warnings %q; want %q, %q and %q", d.restarted, got, d.warnings, restarted, script, warning)
	}
	return d
}

const (
	appWithoutWait = ", app: {image: REGISTRY/app}"
	appWithWait    = ", app: {image: REGISTRY/app, depends_on: {db: {condition: service_healthy}}}"
)

func TestHealthCheckOfImageCountsWhereItIsAwaited(t *testing.T) {
	w := newProjectWorld(t)
	w.registry.Push(t, "app", imageWithCheck(t, "app", ""))
	w.registry.Push(t, "db", imageWithCheck(t, "one", "ping $(id)"))
	w.deploy(t, "db: {image: REGISTRY/db}"+appWithoutWait).expect(t, "", "", "no service waits for it")
	w.registry.Stop()
	d := w.deploy(t, "db: {image: REGISTRY/db}"+appWithWait).expect(t, "db", "ping $$(id)", "")
	if db := d.programs["db"]; !db.ExpandEnv || db.Probe.Delay != 7*time.Second || d.stored.Update.Deadline != 40*time.Minute || d.StartTime() < 80*time.Minute {
		t.Errorf("the program is %+v, the policy is %+v, and a start may take %v", db, d.stored.Update, d.StartTime())
	}
	w.deploy(t, "db: {image: REGISTRY/db}"+appWithWait).expect(t, "", "ping $$(id)", "")
	d = w.deploy(t, "db: {image: REGISTRY/db, healthcheck: {retries: 9}}"+appWithWait).expect(t, "db", "ping $$(id)", "")
	if check := d.programs["db"].Readiness; check.FailureThreshold != 9 || check.Interval != 7*time.Second {
		t.Errorf("the check is %+v", check)
	}
	for keys, script := range map[string]string{
		"healthcheck: {test: own}": "own", "healthcheck: {disable: true}": "", "healthcheck: {test: [NONE]}": "", "x-selfware: {readiness: null}": "",
	} {
		w.deploy(t, "db: {image: REGISTRY/db, "+keys+"}"+appWithWait).expect(t, "db", script, "")
		w.deploy(t, "db: {image: REGISTRY/db}"+appWithWait).expect(t, "db", "ping $$(id)", "")
	}
	w.deploy(t, "db: {image: REGISTRY/db}"+appWithoutWait).expect(t, "db", "", "")
}

func TestWaitForAnImageWithoutHealthCheckIsWarnedOf(t *testing.T) {
	w := newProjectWorld(t)
	w.registry.Push(t, "app", imageWithCheck(t, "app", ""))
	w.registry.Push(t, "db", imageWithCheck(t, "one", ""))
	w.deploy(t, "db: {image: REGISTRY/db}"+appWithWait).expect(t, "", "", "its image has no HEALTHCHECK")
	w.deploy(t, "db: {image: REGISTRY/db}"+appWithWait).expect(t, "", "", "")
}

func TestHealthCheckOfLocalImageChangesWithoutItsFiles(t *testing.T) {
	w := newProjectWorld(t)
	w.cacheDir = t.TempDir()
	w.registry.Push(t, "app", imageWithCheck(t, "app", ""))
	restarted, warning := "", "has no HEALTHCHECK"
	for _, script := range []string{"", "first", "second", "first", ""} {
		w.write("db.tar", must(os.ReadFile(imageWithCheck(t, "one", script).Archive(t, "example.com/db:1")))(t))
		w.deploy(t, "db: {image: 'docker-archive:db.tar'}"+appWithWait).expect(t, restarted, script, warning)
		w.deploy(t, "db: {image: 'docker-archive:db.tar'}"+appWithWait).expect(t, "", script, "")
		restarted, warning = "db", ""
	}
}

func TestHealthCheckOfImageThatAnEarlierVersionStored(t *testing.T) {
	w := newProjectWorld(t)
	w.registry.Push(t, "app", imageWithCheck(t, "app", ""))
	w.registry.Push(t, "db", imageWithCheck(t, "one", "first"))
	w.ignoresImages = true
	digests := w.deploy(t, "db: {image: REGISTRY/db}"+appWithWait).programs["db"].Container.Folders
	w.ignoresImages = false
	for range 2 {
		w.deploy(t, "db: {image: REGISTRY/db, pull_policy: always}"+appWithWait).expect(t, "", "", "not used yet")
		w.deploy(t, "db: {image: REGISTRY/db}"+appWithWait).expect(t, "", "", "not used yet")
	}
	const changed = "db: {image: REGISTRY/db, working_dir: /other}" + appWithWait
	w.deploy(t, changed).expect(t, "db", "first", "")
	w.registry.Push(t, "db", imageWithCheck(t, "two", "second"))
	d := w.deploy(t, changed).expect(t, "", "first", "")
	if !slices.Equal(d.programs["db"].Container.Folders, digests) {
		t.Error("the image has changed")
	}
}

func TestPullPolicyDownloadsOnlyANewerImage(t *testing.T) {
	const services = "web: {image: REGISTRY/web, pull_policy: always}, worker: {image: 'REGISTRY/web:latest'}, db: {image: REGISTRY/db}"
	w := newProjectWorld(t)
	restarted := ""
	for _, img := range []imagetest.Image{imageWithCheck(t, "one", ""), imageWithCheck(t, "two", "").InIndex()} {
		w.registry.Push(t, "web", img)
		w.registry.Push(t, "db", img)
		w.deploy(t, services).expect(t, restarted, "", "")
		if d := w.deploy(t, services).expect(t, "", "", ""); d.downloads > 0 {
			t.Errorf("%d blobs of an unchanged image were downloaded", d.downloads)
		}
		restarted = "web worker"
	}
}
