package machines

import (
	"cmp"
	"context"
	"crypto/sha256"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/deploy"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/base/textutil"
)

// The paths of the binary, with and without the package.
const (
	packagedBinary = "/usr/bin/selfware-node"
	plainBinary    = "/usr/local/bin/selfware-node"
)

// builtBinaryPrefix comes before the architecture in the name of a binary from `make build-linux`.
const builtBinaryPrefix = "selfware-node-linux-"

// Source says where the selfware for the machines comes from.
type Source struct {
	// Folder is the output of `make release` or `make build-linux`, or else the path of one binary for Linux. If it is
	// empty, Binary is used.
	Folder string
	// Binary is the path of this program, or empty if this program cannot run a node. The other fields describe it.
	Binary, Arch, Version string
	Level                 int
}

// payload is the file to install on a machine.
type payload struct {
	path, digest, version string
	isPackage             bool
	commit                string // of a binary, if its build has recorded one
}

// payloads has a payload for each architecture.
type payloads map[string]payload

func (all payloads) forMachine(m *machine) payload { return all[m.fact("arch")] }

// findPayloads finds and verifies the files for machines of a cluster at the given level.
func (s Source) findPayloads(machines []*machine, level int) (payloads, error) {
	if s.Folder == "" && s.Level < level && len(machines) > 0 {
		return nil, fmt.Errorf("cannot install version %s: it is too old for the cluster, which has level %d; use a newer client", s.Version, level)
	}
	all := make(payloads)
	info, err := os.Stat(s.Folder)
	isFile := err == nil && info.Mode().IsRegular()
	for _, m := range machines {
		var err error
		switch arch := m.fact("arch"); {
		case m.binary != "" && m.binary != packagedBinary && m.binary != plainBinary:
			err = fmt.Errorf("its unit runs %q; move the binary to %s, or install by hand", m.binary, plainBinary)
		case all[arch] != payload{}:
		case isFile:
			all[arch], err = s.findBinary(s.Folder, arch, machines)
		case isFolderOfBinaries(s.Folder):
			all[arch], err = s.findBinary(filepath.Join(s.Folder, builtBinaryPrefix+filepath.Base(arch)), arch, machines)
		case s.Folder != "":
			all[arch], err = findPackage(s.Folder, arch)
		default:
			all[arch], err = s.findOwnBinary(arch)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot install selfware on %s: %w", m.host, err)
		}
		if first, own := all.forMachine(machines[0]), all.forMachine(m); own.commit != first.commit {
			return nil, fmt.Errorf("%s and %s are built from different commits; run `make build-linux` again with each ARCH", first.path, own.path)
		}
	}
	return all, nil
}

// isFolderOfBinaries reports whether a folder has binaries from `make build-linux`, and is not a release.
func isFolderOfBinaries(folder string) bool {
	files, _ := os.ReadDir(folder) // findPackage reports a folder that cannot be read
	isRelease := slices.ContainsFunc(files, func(f os.DirEntry) bool { return f.Name() == "SHA256SUMS" })
	return !isRelease && slices.ContainsFunc(files, func(f os.DirEntry) bool { return strings.HasPrefix(f.Name(), builtBinaryPrefix) })
}

func (s Source) findOwnBinary(arch string) (payload, error) {
	if s.Binary == "" || s.Arch != arch {
		return payload{}, fmt.Errorf("this client is not a build for Linux on %s; %s", arch, adviseBuilding(arch))
	}
	digest, err := digestFile(s.Binary)
	return payload{path: s.Binary, digest: digest, version: s.Version}, err
}

func adviseBuilding(arch string) string {
	return fmt.Sprintf("run `make build-linux ARCH=%s` in a checkout, and use --from bin", textutil.BlankUnprintable(arch))
}

// findBinary checks a binary that this computer may be unable to run. Its path stands for its version, unless one of the
// machines has the binary already.
func (s Source) findBinary(path, arch string, machines []*machine) (payload, error) {
	info, err := buildinfo.ReadFile(path)
	switch {
	case errors.Is(err, os.ErrPermission):
		return payload{}, err
	case errors.Is(err, os.ErrNotExist):
		return payload{}, fmt.Errorf("there is no %s; %s", path, adviseBuilding(arch))
	case err != nil || filepath.Base(info.Path) != "selfware-node":
		return payload{}, fmt.Errorf("%s is not a binary of selfware-node; %s", path, adviseBuilding(arch))
	}
	settings := make(map[string]string)
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	if target := settings["GOOS"] + "/" + settings["GOARCH"]; target != "linux/"+arch {
		return payload{}, fmt.Errorf("%s is built for %s, not for Linux on %s; %s", path, target, arch, adviseBuilding(arch))
	}
	p := payload{path: path, version: path, commit: settings["vcs.revision"]}
	if path != s.Folder {
		p.version = filepath.Join(s.Folder, builtBinaryPrefix+"*")
	}
	p.digest, err = digestFile(path)
	if i := slices.IndexFunc(machines, p.isInstalledOn); i >= 0 {
		p.version = machines[i].build.Version
	}
	return p, err
}

func findPackage(folder, arch string) (payload, error) {
	const advice = "--from needs a binary for Linux, the folder bin after `make build-linux`, or the folder dist/VERSION that `make release` creates"
	sums, err := os.ReadFile(filepath.Join(folder, "SHA256SUMS"))
	if err != nil {
		return payload{}, fmt.Errorf("%w; %s", err, advice)
	}
	var found []payload
	for line := range strings.Lines(string(sums)) {
		digest, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		name = filepath.Base(strings.TrimLeft(name, " *"))
		if parts := strings.Split(name, "_"); len(parts) == 3 && parts[0] == "selfware" && parts[2] == arch+".deb" {
			found = append(found, payload{path: filepath.Join(folder, name), digest: digest, version: strings.ReplaceAll(parts[1], "~", "-"), isPackage: true})
		}
	}
	if len(found) != 1 {
		return payload{}, fmt.Errorf("SHA256SUMS in %s lists %d deb packages for %s instead of one; %s", folder, len(found), arch, advice)
	}
	digest, err := digestFile(found[0].path)
	if err == nil && digest != found[0].digest {
		err = fmt.Errorf("%s does not match SHA256SUMS; copy or build it again", found[0].path)
	}
	return found[0], err
}

func digestFile(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return fmt.Sprintf("%x", sum.Sum(nil)), err
}

func (p payload) hasVersion(version string) bool {
	return strings.TrimPrefix(p.version, "v") == strings.TrimPrefix(version, "v")
}

// isInstalledOn reports whether the payload is on the machine's disk, and its node, if that is running, runs it too.
func (p payload) isInstalledOn(m *machine) bool {
	switch {
	case m.fact("upload") == p.digest: // the last step of an installation removes the upload
		return false
	case p.isPackage:
		return m.fact("digest") != "" && p.hasVersion(m.build.Version)
	}
	return m.fact("digest") == p.digest
}

func (o *Operator) uploadPayload(ctx context.Context, m *machine, p payload) error {
	if m.fact("upload") == p.digest {
		return nil
	}
	f, err := os.Open(p.path)
	if err != nil {
		return err
	}
	defer f.Close()
	o.printStep(m, "copying selfware "+p.version)
	if _, err := o.runScript(ctx, m.host, "upload", f, p.digest); err != nil {
		return fmt.Errorf("cannot copy selfware to %w", err)
	}
	return nil
}

// installPayload installs an uploaded payload. A binary stays at its path, so that an existing unit keeps working.
func (o *Operator) installPayload(ctx context.Context, m *machine, p payload) error {
	kind, binary := "binary", cmp.Or(m.binary, plainBinary)
	switch {
	case p.isPackage && m.binary == plainBinary:
		kind = "extract"
	case p.isPackage:
		kind, binary = "package", packagedBinary
	}
	args := []string{o.timeoutSeconds(), p.digest, kind, binary, strconv.Itoa(release.PreviousLevel), release.Name(release.PreviousLevel)}
	if kind == "binary" {
		args = append(args, listServiceFiles(binary)...)
	}
	if _, err := o.runScript(ctx, m.host, "install", nil, args...); err != nil {
		return fmt.Errorf("cannot install selfware on %w", err)
	}
	m.binary = binary
	return nil
}

// listServiceFiles returns the mode, path and text of each file that goes with the binary. The paths are those of
// `make install`, so a unit that an administrator has put into /etc still takes precedence.
func listServiceFiles(binary string) (args []string) {
	prefix := strings.TrimSuffix(binary, "/bin/selfware-node")
	for _, file := range []struct{ name, mode, folder string }{
		{"selfware-node.service", "644", prefix + "/lib/systemd/system/"},
		{"needrestart/selfware-node.service", "755", "/etc/needrestart/restart.d/"},
		{"needrestart/selfware.conf", "644", "/etc/needrestart/conf.d/"},
	} {
		text, _ := deploy.Units.ReadFile(file.name) // all are embedded
		args = append(args, file.mode, file.folder+filepath.Base(file.name), strings.ReplaceAll(string(text), plainBinary, binary))
	}
	return args
}
