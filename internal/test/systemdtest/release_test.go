package systemdtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
)

// The versions that the tests release. The second is the version that package guide puts into the guides' commands.
const candidate, final = "v1.0.0-rc1", "v1.0.0"

// onHost runs a script in the checkout. $work is a folder for all tests, with $old and $new, the two releases.
func onHost(script string) (string, error) {
	cmd := exec.Command("bash", "-euo", "pipefail", "-c", script)
	work := filepath.Dir(binary)
	cmd.Dir = lab.Root()
	cmd.Env = append(os.Environ(), "work="+work, "old="+work+"/old", "new="+work+"/new", "ARCHES="+runtime.GOARCH, "CGO_ENABLED=0", "MAKEFLAGS=")
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s\n%w\n%s", script, err, out)
	}
	return strings.TrimSpace(string(out)), err
}

func host(t *testing.T, script string) string {
	t.Helper()
	out, err := onHost(script)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// released puts the files of the checkout into a repository of their own, and releases its tag.
var released = sync.OnceValues(func() (string, error) {
	return onHost(`mkdir $work/repo && git ls-files -zco --exclude-standard | tar --null --ignore-failed-read -cT - | tar -xC $work/repo
		cd $work/repo && git init -q && git add -A && git -c user.name=test -c user.email=test@example.com commit -qm release && git tag ` + final + `
		VERSION=` + candidate + ` scripts/release.sh $old
		make release && mv dist/` + final + ` $new`)
})

func needRelease(t *testing.T) {
	t.Helper()
	if _, err := released(); err != nil {
		t.Fatal(err)
	}
}

// complete is a script that fails unless a prefix has all that goes with the program.
func complete(prefix string) string {
	return "cd " + prefix + `/share && ls ../bin/selfware-node man/man1/selfware-node.1.gz man/man5/selfware-tree.5.gz \
		bash-completion/completions/selfware-node zsh/*/_selfware-node fish/vendor_completions.d/selfware-node.fish \
		selfware/examples/many.yaml selfware/prometheus/selfware.rules.yaml selfware/grafana/selfware.json doc/selfware/docs/guides/install.md \
		doc/selfware/CHANGELOG.md`
}

func contains(t *testing.T, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

// TestReleaseIsReproducible: later, in another folder and zone, and with other modes. Both builds use Go's cache;
// TestReleaseImage compiles without it.
func TestReleaseIsReproducible(t *testing.T) {
	needRelease(t)
	t.Log(host(t, `umask 077 && git clone -q $work/repo $work/clone && TZ=Asia/Tokyo $work/clone/scripts/release.sh $work/again
		diff -r $new $work/again && cd $new && sha256sum -c SHA256SUMS && ls -l`))
}

func TestReleaseArchive(t *testing.T) {
	needRelease(t)
	host(t, "mkdir $work/tar && tar -xf $new/selfware_*.tar.gz -C $work/tar && "+complete("$work/tar/usr"))
	host(t, "test $($work/tar/usr/bin/selfware-node version) = "+final)
	host(t, "for page in $work/tar/usr/share/man/man*/*; do mandoc -T lint $page; done")
	contains(t, host(t, "jq -r '.components[].purl' $new/selfware_*.cdx.json"), "pkg:golang/github.com/hashicorp/raft@v", "pkg:golang/stdlib@1.")
}

func TestReleaseMacOSClient(t *testing.T) {
	needRelease(t)
	host(t, "mkdir $work/macos && tar -xf $new/selfware-macos_*.tar.gz -C $work/macos && ls $work/macos/copyright")
	contains(t, host(t, "go version -m $work/macos/selfware-node"), "GOOS=darwin", "GOARCH="+runtime.GOARCH)
}

func TestReleaseLintian(t *testing.T) {
	needRelease(t)
	host(t, "lintian --allow-root --fail-on error,warning $new/*.deb")
}

// TestReleaseRPM: the root is a Debian, whose systemctl only notes how it is called.
func TestReleaseRPM(t *testing.T) {
	needRelease(t)
	host(t, `mkdir -p $work/rpm/run/systemd/system && cd $work/rpm
		id=$(docker create debian:bookworm-slim) && docker export $id | tar -x && docker rm $id
		printf '%s\n' '#!/bin/sh' 'echo $1 >>/calls' 'case $1 in list-units) cat /active ;; show) echo "path=/usr/bin/selfware-node ;" ;; esac' >usr/bin/systemctl
		chmod +x usr/bin/systemctl && touch active`)
	for _, step := range []struct{ args, calls, then string }{
		{"-i $old/*.rpm", "daemon-reload list-units", "grep ^selfware: etc/group && echo selfware-node.service loaded >active"},
		{"-U $new/*.rpm", "list-units show show daemon-reload list-units show reload", "test $(usr/bin/selfware-node version) = " + final},
		{"-V selfware", "", complete("usr")},
		{"-e selfware", "stop daemon-reload", `test -z "$(find etc usr -name '*selfware*')"`},
	} {
		host(t, ": >$work/rpm/calls && rpm --root $work/rpm --nodeps "+step.args)
		if calls := host(t, "xargs <$work/rpm/calls"); calls != step.calls {
			t.Errorf("rpm %s calls systemctl with %q, not %q", step.args, calls, step.calls)
		}
		host(t, "cd $work/rpm && "+step.then)
	}
}

// TestReleaseGoInstall: git gets the module's URL from a folder, and all other modules are those of Go's cache.
func TestReleaseGoInstall(t *testing.T) {
	needRelease(t)
	host(t, `module=$(go list -m) && cd $work
		export GOPROXY=file://$(go env GOMODCACHE)/cache/download GOPRIVATE=$module GOSUMDB=off GIT_ALLOW_PROTOCOL=file
		export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=url.file://$work/repo.insteadOf GIT_CONFIG_VALUE_0=https://$module
		GOMODCACHE=$work/modules GOBIN=$work/installed go install -trimpath -modcacherw $module/cmd/selfware-node@latest`)
	if got := host(t, "$work/installed/selfware-node version"); got != final {
		t.Errorf("its version is %q", got)
	}
}

// TestReleaseImage: without any argument the image is a cluster of one node, which a new container takes over.
func TestReleaseImage(t *testing.T) {
	needRelease(t)
	m := &machine{t: t, name: fmt.Sprint("selfware-image-", os.Getpid())}
	run := func(script string) string { return host(t, "name="+m.name+"\n"+script) }
	run("scripts/build-base-images.sh --make && docker build -q --build-arg VERSION=" + final + " -t $name $work/repo")
	t.Cleanup(func() { run("docker rm -f $name && docker volume rm $name && docker rmi --no-prune $name") })
	const start = "docker run -d --name $name -v $name:/var/lib/selfware $name"
	run(start)
	m.until("the node answers", "selfware-node status")
	m.do(complete("/usr/local") + " && selfware-node apply selfware/examples/many.yaml --wait")
	contains(t, m.do("head -n 1 /etc/ssl/certs/ca-certificates.crt"), "BEGIN CERTIFICATE") // for notifications over https
	contains(t, m.do("selfware-node bundle - | tar -xzO --wildcards '*/log.txt'"), `msg="child started"`)
	if strings.Contains(m.do("selfware-node version --json"), `"`+runtime.Version()+`"`) {
		contains(t, m.do("sha256sum </usr/local/bin/selfware-node"), run("tar -xOf $new/selfware_*.tar.gz usr/bin/selfware-node | sha256sum"))
		t.Log("the binary is compared with that of the release")
	}
	run("docker stop $name && docker rm $name && " + start)
	m.until("the tree runs again", "grep -qx sleep /proc/[0-9]*/comm")
}
