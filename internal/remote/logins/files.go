package logins

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/google/renameio/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/textutil/textfile"
	"github.com/selfware/selfware/internal/remote/ssh"
)

const (
	maxNameLength = 63
	maxFileSize   = 1 << 20
)

// Login is an account in a cluster, and the way to reach the cluster.
type Login struct {
	client.Account
	// ClusterName is the user's name for the cluster. It may be empty.
	ClusterName string `json:"cluster_name,omitempty"`
	// Machines, if there are any, are used instead of Account.Addresses.
	Machines []Machine `json:"machines,omitempty"`
}

// Machine says how SSH reaches a node.
type Machine struct {
	Node string   `json:"node,omitempty"` // the node's name, if it is known
	SSH  ssh.Host `json:"ssh"`
}

// Label returns the cluster's name, or its id if it has no name.
func (l *Login) Label() string { return cmp.Or(l.ClusterName, l.Cluster) }

// CheckName returns an error if a cluster cannot have this name.
func CheckName(name string) error {
	isSpecial := func(r rune) bool { return !textutil.IsAlphanumeric(r) && !strings.ContainsRune("._-", r) }
	if name == "" || len(name) > maxNameLength || !textutil.IsAlphanumeric(rune(name[0])) || strings.ContainsFunc(name, isSpecial) {
		return fmt.Errorf("cannot use %q as the name of a cluster: use up to %d letters, digits, dots, dashes and underscores, and begin with a letter or a digit",
			name, maxNameLength)
	}
	return nil
}

func (l *Login) validate() error {
	switch {
	case l.Cluster == "" || strings.ContainsFunc(l.Cluster, unicode.IsControl):
		return errors.New("it has no valid cluster id")
	case l.Credential == "":
		return errors.New("it has no credential")
	case slices.ContainsFunc(l.Machines, func(m Machine) bool { return m.SSH == ssh.Host{} }):
		return errors.New("one of its machines has no SSH destination")
	case l.ClusterName != "":
		return CheckName(l.ClusterName)
	}
	return nil
}

// File is a saved login.
type File struct {
	Path  string
	Login *Login // nil if the file is damaged

	damage   error
	modified time.Time
}

func configFolder() (string, error) {
	dir, err := os.UserConfigDir()
	return filepath.Join(dir, "selfware"), err
}

func fileName(cluster string) string { return url.PathEscape(cluster) + ".json" }

// List returns the saved logins, beginning with the current login.
func List() (files []File) {
	dir, err := configFolder()
	if err != nil {
		return nil // without a home there is no login
	}
	entries, _ := os.ReadDir(dir)
	for _, entry := range slices.Backward(entries) {
		info, err := entry.Info()
		if err != nil || filepath.Ext(entry.Name()) != ".json" {
			continue
		}
		f := File{Path: filepath.Join(dir, entry.Name()), modified: info.ModTime()}
		f.Login, f.damage = readLogin(f.Path)
		files = append(files, f)
	}
	slices.SortStableFunc(files, func(a, b File) int { return b.modified.Compare(a.modified) })
	return files
}

func readLogin(path string) (*Login, error) {
	data, err := readSmallFile(path)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	l := new(Login)
	if err := json.Unmarshal([]byte(text), l); err != nil {
		return nil, err
	}
	if err := l.validate(); err != nil {
		return nil, err
	}
	return l, nil
}

func readSmallFile(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > maxFileSize) {
		return nil, fmt.Errorf("it is not a regular file of at most %s", textutil.Bytes(maxFileSize))
	}
	return os.ReadFile(path)
}

// ErrNotFound is wrapped by the error for a login that does not exist.
var ErrNotFound = errors.New("there is no login")

// Find returns the file of the cluster with this name or id, even if it is damaged. For an empty name it returns the
// file of the current login.
func Find(name string) (File, error) {
	files := List()
	// The files may belong to another user, as after su without a new home.
	if len(files) == 0 || name == "" && errors.Is(files[0].damage, fs.ErrPermission) {
		return File{}, fmt.Errorf("%w on this machine", ErrNotFound)
	}
	for _, f := range files {
		if name == "" || f.hasName(name) {
			return f, nil
		}
	}
	return File{}, fmt.Errorf("%w to the cluster %q; you are logged in to %s", ErrNotFound, name, textutil.AndList(Labels()))
}

func (f File) hasName(name string) bool {
	return filepath.Base(f.Path) == fileName(name) || f.Label() == name || f.Login != nil && f.Login.Cluster == name
}

// Label returns a name with which Find finds the file.
func (f File) Label() string {
	if f.Login == nil {
		return strings.TrimSuffix(filepath.Base(f.Path), ".json")
	}
	return f.Login.Label()
}

// Labels returns the Label of each saved login.
func Labels() (labels []string) {
	for _, f := range List() {
		labels = append(labels, f.Label())
	}
	return labels
}

// Load is like Find, but returns the login, or an error if it is damaged.
func Load(name string) (*Login, error) {
	f, err := Find(name)
	if f.damage != nil {
		return nil, fmt.Errorf("cannot use the login in %s: %w; `selfware-node logout --cluster %s` removes it", f.Path, f.damage, cmdline.Quote(f.Label()))
	}
	return f.Login, err
}

// Remove removes the login from this machine.
func (f File) Remove() error {
	if err := os.Remove(f.Path); err != nil {
		return fmt.Errorf("cannot remove the login: %w", err)
	}
	_ = os.Remove(f.lastAddressPath()) // most logins have none
	return nil
}

func (f File) lastAddressPath() string { return strings.TrimSuffix(f.Path, ".json") + ".last" }

// ErrNameTaken is wrapped by the error for a name that another cluster has.
var ErrNameTaken = errors.New("another cluster has that name")

// Save stores the login in place of any earlier login to its cluster, and makes it the current login.
func (l *Login) Save() error { return l.writeFile(true) }

// Update is like Save, but does not change which login is current, unless the login is new.
func (l *Login) Update() error { return l.writeFile(false) }

func (l *Login) writeFile(makeCurrent bool) error {
	dir, err := configFolder()
	if err := cmp.Or(err, l.validate()); err != nil {
		return fmt.Errorf("cannot save the login: %w", err)
	}
	own, newest := File{Path: filepath.Join(dir, fileName(l.Cluster))}, time.Now()
	for _, f := range slices.Backward(List()) {
		if f.modified.After(newest) { // the clock was set back
			newest = f.modified.Add(time.Second)
		}
		switch {
		case f.Login == nil:
		case f.Login.Cluster == l.Cluster:
			own = f
		case f.hasName(l.Label()), f.hasName(l.Cluster):
			return fmt.Errorf("cannot save the login as %s: %w", l.Label(), ErrNameTaken)
		}
	}
	if makeCurrent || own.Login == nil {
		own.modified = newest
	}
	data, _ := json.MarshalIndent(l, "", "  ") // it has only strings
	if err := replaceFile(own.Path, append(data, '\n'), own.modified); err != nil {
		return fmt.Errorf("cannot save the login: %w", err)
	}
	return nil
}

// replaceFile sets the content and the modification time of a private file in one step.
func replaceFile(path string, data []byte, modified time.Time) error {
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	f, err := renameio.NewPendingFile(path, renameio.WithTempDir(dir)) // mode 0600
	if err != nil {
		return err
	}
	defer f.Cleanup()
	_, err = f.Write(data)
	if err := errors.Join(err, os.Chtimes(f.Name(), modified, modified)); err != nil {
		return err
	}
	if err := f.CloseAtomicallyReplace(); err != nil {
		return err
	}
	_ = linux.SyncDir(dir) // some network file systems cannot sync a folder
	return nil
}
