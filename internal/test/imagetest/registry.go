package imagetest

import (
	"encoding/base64"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// The only account of a Registry.
const (
	RegistryUser     = "tester"
	RegistryPassword = "test-password"
	// passwordHash is the bcrypt hash of RegistryPassword, with the lowest cost because each request is checked.
	passwordHash = "$2b$04$bng3Xb3eC5/XDLX5SEzD5uwLnrEMR1sk7gwCNGTjFEPiazVdP8Pli"
)

const registryConfig = `version: 0.1
log: {level: error, accesslog: {disabled: true}}
storage: {filesystem: {rootdirectory: %q}}
http: {addr: %q, secret: test}
auth: {htpasswd: {realm: test, path: %q}}
`

// Registry is Debian's docker-registry. It speaks plain HTTP on 127.0.0.1, and asks for a password.
type Registry struct {
	// Host is the address and the port. An image's full name is Host + "/" + its name.
	Host string
	// DockerConfig is a folder whose config.json has the password. Use it as the variable DOCKER_CONFIG.
	DockerConfig string
	// Stop kills the registry and waits for it. The end of the test does that too.
	Stop func()
}

// Serve starts a registry that has these images. The keys are names such as "postgres:15" or "shop/web".
func Serve(t testing.TB, images map[string]Image) *Registry {
	t.Helper()
	need.Program(t, "docker-registry")
	dir := t.TempDir()
	r := &Registry{Host: fmt.Sprint("127.0.0.1:", loopback.Reserve(t).Port(0)), DockerConfig: t.TempDir()}
	config, passwords := filepath.Join(dir, "config.yml"), filepath.Join(dir, "htpasswd")
	check(t, os.WriteFile(config, fmt.Appendf(nil, registryConfig, filepath.Join(dir, "data"), r.Host, passwords), 0o600))
	check(t, os.WriteFile(passwords, []byte(RegistryUser+":"+passwordHash+"\n"), 0o600))
	auth := base64.StdEncoding.EncodeToString([]byte(RegistryUser + ":" + RegistryPassword))
	check(t, os.WriteFile(filepath.Join(r.DockerConfig, "config.json"), fmt.Appendf(nil, `{"auths": {%q: {"auth": %q}}}`, r.Host, auth), 0o600))

	log, err := os.Create(filepath.Join(dir, "log"))
	check(t, err)
	defer log.Close()
	server := exec.Command("docker-registry", "serve", config)
	server.Stdout, server.Stderr, server.SysProcAttr = log, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(t, server.Start())
	r.Stop = sync.OnceFunc(func() {
		_ = server.Process.Kill() // It may have exited.
		_ = server.Wait()
	})
	t.Cleanup(r.Stop)
	poll.NoError(t, "docker-registry listens", func() error {
		conn, err := net.Dial("tcp", r.Host)
		if err != nil {
			output, _ := os.ReadFile(log.Name())
			return fmt.Errorf("%w; its output: %s", err, output)
		}
		return conn.Close()
	})
	for imageName, image := range images {
		r.Push(t, imageName, image)
	}
	return r
}

// Push adds an image or moves a tag, and returns the image's full name.
func (r *Registry) Push(t testing.TB, imageName string, image Image) string {
	t.Helper()
	fullName := r.Host + "/" + imageName
	tag, err := name.NewTag(fullName)
	check(t, err)
	login := remote.WithAuth(&authn.Basic{Username: RegistryUser, Password: RegistryPassword})
	if image.inIndex {
		check(t, remote.WriteIndex(tag, image.buildIndex(t), login))
	} else {
		check(t, remote.Write(tag, image.buildFor(t, runtime.GOARCH), login))
	}
	return fullName
}

// InIndex returns an image that a Registry serves in an index for two architectures. The first entry is for OtherArch. It
// has the same settings, but no programs.
func (i Image) InIndex() Image {
	i.inIndex = true
	return i
}

// OtherArch returns an architecture that this machine does not have.
func OtherArch() string {
	if runtime.GOARCH == "arm64" {
		return "amd64"
	}
	return "arm64"
}

func (i Image) buildIndex(t testing.TB) v1.ImageIndex {
	t.Helper()
	entry := func(image Image, arch string) mutate.IndexAddendum {
		return mutate.IndexAddendum{Add: image.buildFor(t, arch), Platform: &v1.Platform{OS: "linux", Architecture: arch}}
	}
	other := Image{config: i.config}.With(t, Options{Files: []File{{Path: "/architecture", Data: OtherArch()}}})
	mediaType := types.DockerManifestList
	if i.needsOCIFormat() {
		mediaType = types.OCIImageIndex
	}
	return mutate.AppendManifests(mutate.IndexMediaType(empty.Index, mediaType), entry(other, OtherArch()), entry(i, runtime.GOARCH))
}
