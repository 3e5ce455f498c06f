package composeroute

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/paths"
)

// maxFiles limits the entries that are listed in a mounted folder, with its subfolders.
const maxFiles = 1000

// harmlessMounts are the targets that configure no proxy.
const harmlessMounts = "/*/docker.sock /var/run/docker.sock /*/podman.sock /etc/localtime /etc/timezone /var/log /var/log/* /var/log/*/*"

// mount is a volume, a bind mount, a secret or a config of a proxy.
type mount struct {
	target string
	file   string // the path on this machine; empty if the content cannot be read
	volume string // the name of a volume
	isRead bool   // a setting of the proxy refers to a file in it, and that file is checked
}

type fileContent struct {
	text string
	err  error
}

func (f *finder) readFileOnce(name string) (string, error) {
	file, isKnown := f.files[name]
	if !isKnown {
		file.text, file.err = f.ReadFile(name)
		f.files[name] = file
	}
	return file.text, file.err
}

func (p *proxy) listMounts() {
	for _, m := range p.self.Mounts {
		switch target := path.Join("/", m.Target); {
		case m.Type == "tmpfs":
		case m.From.UnsetVariable+m.From.Get("source").UnsetVariable != "":
			p.mounts = append(p.mounts, &mount{target: target})
		case m.IsBind:
			p.mounts = append(p.mounts, &mount{target: target, file: m.Source})
		default:
			p.mounts = append(p.mounts, &mount{target: target, volume: m.Source})
		}
	}
	for _, grant := range slices.Concat(p.self.Secrets, p.self.Configs) {
		p.mounts = append(p.mounts, &mount{target: grant.Target, file: grant.File})
	}
	if len(p.mounts) > maxFiles {
		p.addObstacle("the proxy %s has more than %d mounts", p.self.Name, maxFiles)
		p.mounts = nil
	}
}

// findMount returns the innermost mount that has a path of the proxy's container, or nil.
func (p *proxy) findMount(name string) (found *mount) {
	for _, m := range p.mounts {
		if paths.IsWithin(name, strings.TrimSuffix(m.target, "/")) && (found == nil || len(m.target) >= len(found.target)) {
			found = m
		}
	}
	return found
}

// pathOnMachine returns where a path of the proxy's container is on this machine, or "".
func (p *proxy) pathOnMachine(name string) string {
	m := p.findMount(name)
	if m == nil || m.file == "" {
		return ""
	}
	return filepath.Join(m.file, strings.TrimPrefix(name, m.target))
}

// readMountedFile returns the text of a file in the proxy's container.
func (p *proxy) readMountedFile(name string) (string, error) {
	file := p.pathOnMachine(name)
	if file == "" {
		return "", fmt.Errorf("import cannot read %.100s of the proxy %s, because it is not mounted from a file", name, p.self.Name)
	}
	p.findMount(name).isRead = true
	text, err := p.readFileOnce(file)
	if err != nil {
		return "", fmt.Errorf("import cannot read a file of the proxy %s: %w", p.self.Name, err)
	}
	return text, nil
}

// listMountedFiles returns the files at or below a path of the proxy's container, within one mount.
func (p *proxy) listMountedFiles(name string) (files []string, err error) {
	root := p.pathOnMachine(name)
	info, err := os.Stat(root)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return []string{name}, nil
	}
	entries := 0
	err = fs.WalkDir(os.DirFS(root), ".", func(below string, entry fs.DirEntry, err error) error {
		entries++
		if entries > maxFiles {
			return fmt.Errorf("it has more than %d files", maxFiles)
		}
		if err == nil && !entry.IsDir() && !isListed(".git* .keep", entry.Name()) {
			files = append(files, path.Join(name, below))
		}
		return err
	})
	return files, err
}

// refuseUnreadMounts adds an obstacle for a mount that has not been read, unless it is harmless or matches a pattern.
func (p *proxy) refuseUnreadMounts(patterns string) {
	for _, m := range p.mounts {
		if !m.isRead && !isListed(harmlessMounts+" "+patterns, m.target) {
			p.refuseSetting("the mount", m.target)
		}
	}
}

// readUsersFile makes a route ask for the passwords in a file of the proxy's container.
func (p *proxy) readUsersFile(r *Route, name string) {
	text, err := p.readMountedFile(name)
	if err != nil {
		r.addGuards(passwordGuard)
		r.addObstacle("it asks for a password, and %v", err)
		return
	}
	r.setUsers(Users{File: p.pathOnMachine(name)}, text)
}
