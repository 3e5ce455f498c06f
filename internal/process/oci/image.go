package oci

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/layout"
)

// maxAccountFileSize limits /etc/passwd and /etc/group of an image.
const maxAccountFileSize = 4 << 20

// Image is an image in the store, together with the mounts of a container.
type Image struct {
	layout.Config
	root   string
	mounts []Mount
}

// OpenImage reads the configuration of the image in a folder of the store.
func OpenImage(folder string, mounts []Mount) (*Image, error) {
	image := &Image{root: filepath.Join(folder, layout.RootFolder), mounts: mounts}
	text, err := os.ReadFile(filepath.Join(folder, layout.ConfigFile))
	if err == nil {
		err = json.Unmarshal(text, &image.Config)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read its image: %w", err)
	}
	return image, nil
}

// Command returns the program and its arguments, by Docker's rules. run replaces the command of the image, unless it is
// empty.
func (i *Image) Command(c *Container, run []string) []string {
	switch {
	case c.SetsEntrypoint:
		return slices.Concat(c.Entrypoint, run)
	case len(run) > 0:
		return slices.Concat(i.Entrypoint, run)
	}
	return slices.Concat(i.Entrypoint, i.Cmd)
}

// OpenFolder opens a folder of the image itself, whatever is mounted there. It returns nil if there is no such folder.
func (i *Image) OpenFolder(name string) *os.File {
	folder, _ := openInRoot(i.root, name, unix.O_RDONLY|unix.O_DIRECTORY)
	return folder
}

// ReadFile returns a regular file as the container would see it, or an error if it has more than limit bytes.
func (i *Image) ReadFile(name string, limit int64) ([]byte, error) {
	file, err := i.openPath(path.Clean(name))
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() || info.Size() > limit {
		return nil, fmt.Errorf("%s is not a regular file of at most %d bytes", name, limit)
	}
	// The file was opened with O_PATH, because opening a device or a pipe for reading could have effects.
	reader, err := os.Open(pathOfOpenFile(file))
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	return io.ReadAll(io.LimitReader(reader, limit))
}

// openPath opens a clean, absolute path with O_PATH, in the image or in the innermost mount that contains it.
func (i *Image) openPath(name string) (*os.File, error) {
	innermost := Mount{Source: i.root}
	for _, m := range i.mounts {
		if strings.HasPrefix(name+"/", m.Path+"/") && len(m.Path) > len(innermost.Path) {
			innermost = m
		}
	}
	switch {
	case innermost.OfMachine:
		return nil, errors.New("it is in a folder of the machine; the node does not read those for a container")
	case innermost.Subfolder != "":
		subfolder, err := innermost.openSubfolder()
		if err != nil {
			return nil, err
		}
		defer subfolder.Close()
		return openInRoot(pathOfOpenFile(subfolder), "/"+strings.TrimPrefix(name, innermost.Path), unix.O_PATH)
	case name == innermost.Path:
		return openInRoot(filepath.Dir(innermost.Source), filepath.Base(innermost.Source), unix.O_PATH)
	}
	return openInRoot(innermost.Source, strings.TrimPrefix(name, innermost.Path), unix.O_PATH)
}

// openInRoot opens a file as if root were the root of the file system.
func openInRoot(root, name string, flags uint64) (*os.File, error) {
	dir, err := unix.Open(root, unix.O_PATH|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer unix.Close(dir)
	how := &unix.OpenHow{Flags: flags | unix.O_CLOEXEC, Resolve: unix.RESOLVE_IN_ROOT | unix.RESOLVE_NO_MAGICLINKS}
	fd, err := unix.Openat2(dir, name, how)
	for tries := 0; err == unix.EAGAIN && tries < 100; tries++ { // a rename or a mount anywhere can disturb a lookup of ".."
		fd, err = unix.Openat2(dir, name, how)
	}
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}

// User is an account inside a container.
type User struct {
	UID, GID uint32
	Groups   []uint32
	Home     string
}

// LookUpUser finds a user and a group in the image's /etc/passwd and /etc/group. Each may be a name or a number. If
// both are empty, the user of the image applies. As the image specification requires, the user gets its supplementary
// groups only if no group is named, either here or in the form USER:GROUP.
func (i *Image) LookUpUser(name, group string) (User, error) {
	name, impliedGroup, _ := strings.Cut(cmp.Or(name, i.User), ":")
	name, group = cmp.Or(name, "0"), cmp.Or(group, impliedGroup)
	namesGroup := group != ""
	user := User{Home: "/"}
	account := findAccount(i.readAccounts("/etc/passwd", 6), name)
	var err error
	if account != nil {
		user.Home = account[5]
		user.UID, err = parseID("user", account[2])
		group = cmp.Or(group, account[3])
	} else {
		user.UID, err = parseID("user", name)
	}
	if err != nil {
		return User{}, err
	}
	groups := i.readAccounts("/etc/group", 4)
	if found := findAccount(groups, group); found != nil {
		group = found[2]
	}
	user.GID, err = parseID("group", cmp.Or(group, "0"))
	if namesGroup || account == nil {
		return user, err
	}
	for _, g := range groups {
		id, invalid := parseID("group", g[2])
		if invalid == nil && slices.Contains(strings.Split(g[3], ","), account[0]) {
			user.Groups = append(user.Groups, id)
		}
	}
	return user, err
}

// readAccounts returns the lines of /etc/passwd or /etc/group that have enough fields. An image need not have these files.
func (i *Image) readAccounts(file string, minFields int) (accounts [][]string) {
	text, _ := i.ReadFile(file, maxAccountFileSize)
	for line := range strings.Lines(string(text)) {
		if fields := strings.Split(strings.TrimSpace(line), ":"); len(fields) >= minFields {
			accounts = append(accounts, fields)
		}
	}
	return accounts
}

// findAccount returns the first account with this name or number, or nil. A number is never taken for a name.
func findAccount(accounts [][]string, name string) []string {
	column := 0
	if _, err := strconv.ParseUint(name, 10, 32); err == nil {
		column = 2
	}
	for _, fields := range accounts {
		if name != "" && fields[column] == name {
			return fields
		}
	}
	return nil
}

func parseID(kind, text string) (uint32, error) {
	id, err := strconv.ParseUint(text, 10, 32)
	switch {
	case text == "root":
		return 0, nil
	case err != nil:
		return 0, fmt.Errorf("the image has no %s %q; use a number, or a name from the image", kind, text)
	case id >= layout.IDCount:
		return 0, fmt.Errorf("the %s %d is too high; a container has ids up to %d", kind, id, layout.IDCount-1)
	}
	return uint32(id), nil
}
