package upload

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// imageArchive returns the name of a small image with these settings.
func imageArchive(t *testing.T, config layout.Config) string {
	files := []imagetest.File{
		{Path: "/usr/bin/app", Data: "#!/bin/sh"}, {Path: "/bin", Link: "usr/bin"}, {Path: "/var/run", Link: "/run"},
		{Path: "/etc/passwd", Data: "root:x:0:0::/:\napp:x:5:5::/:\n"},
	}
	return "docker-archive:" + imagetest.Image{}.With(t, imagetest.Options{Files: files, Config: config}).Archive(t, "example.com/app:1")
}

func oneNode() fileapi.TreeFiles {
	return fileapi.TreeFiles{Architectures: map[string]string{"n1": runtime.GOARCH}}
}

// resolveChild resolves a tree with one child, without a cluster. It returns the program as the leader would read it, and the
// warnings or the error. The cluster's images are like the image named stored.
func resolveChild(t *testing.T, keys string, cluster fileapi.TreeFiles, stored string) (p *tree.Program, messages string) {
	t.Helper()
	parsed, err := spec.Parse("", []byte("name: shop\nchildren: [{id: a, "+keys+"}]"))
	if err != nil {
		t.Fatal(err)
	}
	file := &treeFile{
		spec: parsed, uses: appendUses(nil, "shop", parsed.Children), images: appendImageUses(nil, "shop", parsed.Children),
		cluster: cluster, storedImages: make(map[string]*imageView), imageViews: make(map[string]*imageView),
	}
	d := newDeploy(nil, Options{Progress: func(string) {}, Warn: func(_, warning string) { messages += "warning: " + warning }})
	defer d.Close()
	for _, c := range cluster.Current {
		read, err := d.images.Read(t.Context(), stored, "", runtime.GOARCH)
		if err != nil {
			t.Fatal(err)
		}
		file.storedImages[c.Digest] = d.viewLocalImage(read)
	}
	if err := d.resolveTree(t.Context(), file); err != nil {
		return nil, err.Error()
	}
	parsed, err = spec.Parse("", []byte(file.Text))
	if err != nil || !parsed.Children[0].Program.IsUploaded() {
		t.Fatalf("%v:\n%s", err, file.Text)
	}
	return parsed.Children[0].Program, messages
}

func expectMessage(t *testing.T, keys, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("%s: got %q, want %q", keys, got, want)
	}
}

func TestChildIsCheckedAgainstItsImage(t *testing.T) {
	plain := "image: " + imageArchive(t, layout.Config{Env: []string{"PATH=/bin"}})
	data := "image: " + imageArchive(t, layout.Config{Cmd: []string{"app"}, Volumes: []string{"/var/run/db", "/sys/fs/cgroup"}})
	for keys, want := range map[string]string{
		plain:                           "it has no command",
		plain + ", run: app, user: app": "",
		plain + ", run: ./app, dir: /bin, user: '77'":               "",
		plain + ", run: app, user: www":                             `its /etc/passwd has no user "www"`,
		plain + ", run: app, group: www":                            `its /etc/group has no group "www"`,
		plain + ", run: app, user: www, mounts: {/etc: {host: /x}}": "",
		plain + ", run: sh":                                         `warning: shop/a: there is no executable file "sh" in the PATH`,
		plain + ", run: sh, env_file: /env":                         "",
		plain + ", run: /etc/passwd":                                "no executable file",
		plain + ", run: /bin/x, scratch: /usr/bin":                  "",
		data + ", scratch: /var/run, entrypoint: gone":              `"gone"`,
		data:                                 "add `volumes: {data: \"/var/run/db\"}`, or if it may be lost, add `scratch: [\"/var/run/db\"]`",
		data + ", expose: true":              "VOLUME",
		data + ", scratch: /var/run/d":       "VOLUME",
		data + ", scratch: /var/run/db/part": "VOLUME",
		data + ", scratch: /run":             "",
		data + ", volumes: {db: /var}":       "",
	} {
		_, got := resolveChild(t, keys, oneNode(), "")
		expectMessage(t, keys, got, want)
	}
}

func TestStopSignalOfImage(t *testing.T) {
	for _, c := range []struct{ ofImage, keys, want, warning string }{
		{"", "", "", ""}, {"quit", "", "SIGQUIT", ""}, {"2", "", "SIGINT", ""}, {"37", "", "SIGRTMIN+3", ""},
		{"SIGQUIT", ", stop_signal: TERM", "SIGTERM", ""}, {"SIGSTOP", "", "SIGTERM", "not supported"},
	} {
		p, messages := resolveChild(t, "run: app, image: "+imageArchive(t, layout.Config{StopSignal: c.ofImage})+c.keys, oneNode(), "")
		expectMessage(t, c.ofImage, messages, c.warning)
		if p.StopSignal != c.want {
			t.Errorf("%+v: got %q", c, p.StopSignal)
		}
	}
}

func TestExposeAddsPorts(t *testing.T) {
	child := "run: app, expose: true, image: " + imageArchive(t, layout.Config{ExposedPorts: []string{"443/tcp", "53/tcp", "53/udp", "9/sctp"}})
	for keys, want := range map[string]string{
		"": "p53 IP:53 53 both; p443 IP:443 443 ; ",
		", ports: {web: {at: 8443, listen: 443}}":          "web 127.0.0.1:8443 443 ; p53 IP:53 53 both; ",
		", ports: {p53: {at: '127.1.1.1:53'}}":             "p53 127.1.1.1:53 53 ; p53-2 127.1.1.1:53 53 udp; p443 127.1.1.1:443 443 ; ",
		", ports: {web: {at: '127.1.1.1:443', listen: 8}}": "web 127.1.1.1:443 8 ; p53 127.1.1.1:53 53 both; warning: shop/a: the exposed port 443 is left out",
		", network: host": "warning: shop/a: `expose` has no effect",
	} {
		p, messages := resolveChild(t, child+keys, oneNode(), "")
		got := ""
		for _, port := range p.Ports {
			got += fmt.Sprintf("%s %s %d %s; ", port.Name, port.HostPort(), port.Inside, port.Protocol)
			if isDeclared := strings.Contains(keys, "{"+port.Name+":"); port.Optional == isDeclared {
				t.Errorf("%s: only the added ports must be optional: %+v", keys, port)
			}
		}
		got, _, _ = strings.Cut(got+messages, ", because")
		got, _, _ = strings.Cut(got, " with `network")
		want = strings.ReplaceAll(want, "IP", layout.LoopbackIP("shop/a"))
		if got != want {
			t.Errorf("%s: got %q, want %q", keys, got, want)
		}
	}
	for keys, want := range map[string]tree.Port{
		"ports: {https: {listen: 8}}": {Name: "https-443", Inside: 443, Optional: true, OnceListening: true},
		"replicas: 2":                 {Name: "https", Inside: 443, Optional: true},
	} {
		p, _ := resolveChild(t, strings.Replace(child, "expose: true", "expose: inside, "+keys, 1), oneNode(), "")
		if got := p.Ports[len(p.Ports)-1]; got != want || p.Container.ExposeInside {
			t.Errorf("%s: got %+v, want %+v", keys, got, want)
		}
	}
	for i := range 2000 {
		ip := netip.MustParseAddr(layout.LoopbackIP(fmt.Sprint("shop/", i)))
		if last := ip.As4()[3]; !netip.MustParsePrefix("127.64.0.0/10").Contains(ip) || last == 0 || last == 255 {
			t.Fatalf("shop/%d has the address %s", i, ip)
		}
	}
}

func TestNodesOfOtherArchitectures(t *testing.T) {
	archive := imageArchive(t, layout.Config{Cmd: []string{"app"}})
	const pinned = "127.0.0.1:1/app:1" // never contacted
	current := []fileapi.CurrentFiles{{Path: "shop/b", Arch: runtime.GOARCH, Digest: "sha256:" + strings.Repeat("a", 64), Image: pinned, Present: true}}
	other := map[string]string{"n2": imagetest.OtherArch()}
	both := map[string]string{"n1": runtime.GOARCH, "n2": imagetest.OtherArch()}
	for _, c := range []struct {
		image string
		nodes map[string]string
		want  string
	}{
		{archive, both, "is not built for the architecture of n2"}, {archive, other, "but not for " + imagetest.OtherArch()},
		{pinned, both, "so the child cannot run there; apply with --pull"}, {pinned, other, "does not have it for the architecture of n2"},
	} {
		p, messages := resolveChild(t, fmt.Sprintf("image: %q", c.image), fileapi.TreeFiles{Architectures: c.nodes, Current: current}, archive)
		expectMessage(t, c.image, messages, c.want)
		if (p != nil) != (len(c.nodes) == 2) || p != nil && len(p.Container.Folders) != 1 {
			t.Errorf("%s on %v: got %+v", c.image, c.nodes, p)
		}
	}
}

func TestLocalWarningsAboutImagesAndMounts(t *testing.T) {
	dir := t.TempDir()
	if err := errors.Join(os.Mkdir(filepath.Join(dir, "empty"), 0o755), os.WriteFile(filepath.Join(dir, "app.tar"), nil, 0o644)); err != nil {
		t.Fatal(err)
	}
	for keys, want := range map[string]string{
		"image: 'docker-archive:app.tar', mounts: {/a: empty, /b: app.tar}, run: ./x": "",
		"image: 'docker-daemon:app', mounts: {/a: gone}":                              `the files for the mount "/a" of shop/a cannot be applied yet`,
		"image: 'docker-archive:gone.tar'":                                            "there is no file",
		"image: 'oci:gone'":                                                           "there is no file",
		"image: ./app.tar":                                                            "write docker-archive:./app.tar",
		"image: Not Valid":                                                            "the name is invalid",
	} {
		parsed, err := spec.Parse("", []byte("name: shop\nchildren: [{id: a, "+keys+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		expectMessage(t, keys, strings.Join(LocalWarnings(t.Context(), filepath.Join(dir, "shop.yaml"), parsed), "\n"), want)
	}
}
