package upload

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/treeinfo/volumeuse"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/tree"
)

// This file finds the writers of shared volumes whose user changes. It foresees what writers.go of package volume will do.

// account is a user of containers or of a machine. id is a number, or a name whose number is not known.
type account struct {
	id            string
	isInContainer bool
}

func (a account) isRoot() bool { return a.id == "0" }

// String names the user for people.
func (a account) String() string {
	if a.isRoot() {
		return "root"
	}
	return a.id
}

// machineID returns the id as the machine sees it.
func (a account) machineID() string {
	if uid, err := strconv.Atoi(a.id); err == nil && a.isInContainer {
		return strconv.Itoa(layout.FirstID + uid)
	}
	return a.id
}

func accountOfOwner(o fileapi.VolumeOwner) account {
	if layout.IsContainerID(o.UID) {
		return account{fmt.Sprint(o.UID - layout.FirstID), true}
	}
	return account{id: fmt.Sprint(o.UID)}
}

// volumeWriter is a writer of a shared volume, in the running or in the next revision.
type volumeWriter struct {
	tree.VolumeWriter
	program *tree.Program
	view    *imageView // nil if there is no image, or it cannot be read
	user    account
	// claim is the user that the image has as the owner of the volume's folder, if the writer runs as that user or as root.
	claim account
}

// lookUpUser sets w.user and w.claim. The id of the user is "" if it comes from an image that cannot be read.
func (w *volumeWriter) lookUpUser(ctx context.Context) error {
	w.user.isInContainer = w.program.Container != nil
	name := w.User
	if w.view != nil {
		name = cmp.Or(name, w.view.config.User)
	} else if name == "" && w.user.isInContainer {
		return nil
	}
	name, _, _ = strings.Cut(name, ":")
	if name == "" || name == "root" {
		name = "0"
	}
	w.user.id = name
	if w.view == nil {
		return nil
	}
	check := imageCheck{imageView: w.view, mounted: listMountedPaths(w.view.manifest, w.program)}
	if e, known := check.findEntry("/etc/passwd"); strings.Trim(name, "0123456789") != "" && known && e != nil && e.Size <= maxAccountFileBytes {
		text, err := w.view.readText(ctx, e)
		if err != nil {
			return fmt.Errorf("cannot look up the user of %s in its image: %w", w.Path, err)
		}
		for line := range strings.Lines(string(text)) {
			if fields := strings.Split(strings.TrimSpace(line), ":"); len(fields) > 2 && fields[0] == name {
				w.user.id = fields[2]
				break
			}
		}
	}
	if _, e := image.Find(w.view.manifest, w.Volume.Path, nil); e != nil && e.Kind == folder.Dir && e.UID != 0 {
		if ofFolder := (account{fmt.Sprint(e.UID), true}); w.user.isRoot() || w.user == ofFolder {
			w.claim = ofFolder
		}
	}
	return nil
}

// listWriters returns the writers that a revision has for a volume, without their images and users.
func listWriters(s tree.Spec, volume string) (writers []*volumeWriter) {
	programs := make(map[string]*tree.Program)
	s.EachProgram(func(path string, p *tree.Program) { programs[path] = p })
	for _, w := range volumeuse.ListWriters(&s, []tree.Volume{{Name: volume, Shared: true}}, "") {
		writers = append(writers, &volumeWriter{VolumeWriter: w, program: programs[w.Path]})
	}
	return writers
}

// findPredecessor returns the running writer that w replaces, even under another supervisor, or nil.
func (w *volumeWriter) findPredecessor(running []*volumeWriter) (found *volumeWriter) {
	for _, old := range running {
		isSameChild := old.Path == w.Path || found == nil && path.Base(old.Path) == path.Base(w.Path)
		if isSameChild && volumeuse.SubfoldersOverlap(old.Volume.Subfolder, w.Volume.Subfolder) {
			found = old
		}
	}
	return found
}

// ListUserChanges returns a risk for each writer of an existing shared volume that gets another user, unless the volume is
// certain to work for that user without being taken from another. c.Next is one of the trees of d.
func (d *Deploy) ListUserChanges(ctx context.Context, c risk.Comparison) (risks risk.List, _ error) {
	t := d.trees[slices.IndexFunc(d.trees, func(t *treeFile) bool { return t.spec.Name == c.Next.Name })]
	var shared []string
	t.spec.EachProgram(func(_ string, p *tree.Program) {
		for _, v := range p.Volumes {
			if v.Shared && c.HasVolume(v.Name) && !slices.Contains(shared, v.Name) {
				shared = append(shared, v.Name)
			}
		}
	})
	for _, volume := range shared {
		running, next := listWriters(c.Running, volume), listWriters(t.spec, volume)
		for _, w := range next {
			change := userChange{old: w.findPredecessor(running), now: w}
			isChanged, err := d.completeUserChange(ctx, t, &change, next)
			if err != nil {
				return nil, err
			}
			if isChanged && !change.isHarmless() {
				risks.AddUserChange(path.Base(w.Path), volume, w.User, change.describeChange(), d.adviseOnUserChange(ctx, t, change))
			}
		}
	}
	return risks, nil
}

// userChange is a writer whose user changes from old to now.
type userChange struct {
	old, now *volumeWriter
	// writers are those of the next revision that can reach the same folder.
	writers []*volumeWriter
	// owner is nil if the volume's node is unreachable, or has a version that hands over no shared volume.
	owner *fileapi.VolumeOwner
}

// completeUserChange looks up the users, and reports whether the writer gets another user than root. Only then it asks the
// volume's node.
func (d *Deploy) completeUserChange(ctx context.Context, t *treeFile, c *userChange, next []*volumeWriter) (isChanged bool, err error) {
	if c.old == nil || c.old.User == c.now.User && slices.Equal(c.old.Image, c.now.Image) {
		return false, nil
	}
	for _, w := range next {
		if !volumeuse.SubfoldersOverlap(w.Volume.Subfolder, c.now.Volume.Subfolder) {
			continue
		}
		c.writers = append(c.writers, w)
		if w.user.id == "" {
			w.view = t.imageViews[w.Path]
			err = cmp.Or(err, w.lookUpUser(ctx))
		}
	}
	if err != nil || c.now.user.isRoot() {
		return false, err
	}
	if len(c.old.Image) > 0 {
		c.old.view, err = d.viewStoredImage(ctx, t, c.old.Image[0].Digest)
	}
	// A caller who may not read images may not deploy them either.
	if hasCode(err, apitype.CodeForbidden) || err != nil && c.old.User != "" && c.old.User == c.now.User {
		return false, nil
	}
	if err := c.old.lookUpUser(ctx); err != nil || c.old.user == c.now.user {
		return false, err
	}
	c.owner = d.fetchVolumeOwner(ctx, t, c.now.Volume)
	for _, w := range append(slices.Clone(c.writers), c.old) {
		if c.owner != nil && c.owner.Name != "" && w.user == (account{id: c.owner.Name}) {
			w.user = accountOfOwner(*c.owner)
		}
	}
	return c.old.user != c.now.user, nil
}

// fetchVolumeOwner returns userChange.owner.
func (d *Deploy) fetchVolumeOwner(ctx context.Context, t *treeFile, v tree.Volume) *fileapi.VolumeOwner {
	route := "/v1/trees/" + url.PathEscape(t.spec.Name) + "/volumes/" + url.PathEscape(v.Name) + "/owner"
	body, err := d.client.Stream(ctx, http.MethodGet, route, url.Values{"subfolder": {v.Subfolder}}, "", nil)
	if err != nil {
		return nil
	}
	defer body.Close()
	var owner fileapi.VolumeOwner
	if json.NewDecoder(body).Decode(&owner) != nil {
		return nil
	}
	return &owner
}

// listOtherWriters returns the ids of the writers that do not get the new user.
func (c userChange) listOtherWriters() (ids []string) {
	for _, w := range c.writers {
		if id := path.Base(w.Path); w.user != c.now.user && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// isFollowed reports whether the node will give the folder to the new user, because all writers have that user.
func (c userChange) isFollowed() bool {
	if c.owner == nil || len(c.listOtherWriters()) > 0 || len(c.writers) > volumeuse.MaxWriters {
		return false
	}
	// The node finds the files of the previous user only if that owns the folder, or if it has recorded the writers.
	return c.owner.KnowsWriters || c.owner.Empty || accountOfOwner(*c.owner) != c.now.user
}

// isHarmless reports whether the writer will have its files, and no other user than root loses any.
func (c userChange) isHarmless() bool {
	switch {
	case !c.old.Volume.Shared && len(c.listOtherWriters()) == 0:
		return true
	case c.owner == nil:
		return false
	case c.owner.Unused && len(c.listOtherWriters()) == 0:
		return true
	case accountOfOwner(*c.owner) == c.now.user:
		return !c.old.user.isRoot() || c.owner.Empty || c.isFollowed()
	}
	isClaimed := false
	for _, w := range c.writers {
		if w.claim == (account{}) || w.Volume.Subfolder != c.now.Volume.Subfolder {
			continue
		}
		if w.claim != c.now.user {
			return false
		}
		isClaimed = true
	}
	return isClaimed && (c.owner.Empty || accountOfOwner(*c.owner).isRoot() && c.old.user.isRoot())
}

func (c userChange) describeChange() string {
	text := fmt.Sprintf("%s writes to the shared volume %s, and its user changes", path.Base(c.now.Path), c.now.Volume.Name)
	if c.old.user.id != "" {
		text += " from " + c.old.user.String()
	}
	if c.isFollowed() {
		return text + " to " + c.now.user.String() + ", so the files there get that owner"
	}
	return text + " to " + c.now.user.String() + ", which can lock it out of its files there"
}

func (d *Deploy) adviseOnUserChange(ctx context.Context, t *treeFile, c userChange) string {
	advice := "keep its user"
	if c.old.user.id != "" && c.old.user.isInContainer {
		advice += " with `user: " + strconv.Quote(c.old.user.String()) + "`"
	}
	if c.isFollowed() {
		return advice
	}
	condition := "or else"
	if others := c.listOtherWriters(); len(others) > 0 && c.owner != nil {
		advice += ", or give the new user to " + textutil.AndList(others) + " too, so that the volume follows"
		condition = "or else, if " + textutil.AndList(others) + " may lose the right to write there,"
	}
	return advice + "; " + condition + " give the files to the new user with " + d.describeChown(ctx, t, c) + ", and then deploy with --yes"
}

// describeChown returns a command that gives the writer's folder to its new user before the deploy.
func (d *Deploy) describeChown(ctx context.Context, t *treeFile, c userChange) string {
	hasProgram := func(name string) bool {
		_, e := image.Find(c.old.view.manifest, name, nil)
		return e != nil
	}
	canRunInside := c.old.view != nil && c.now.user.isInContainer && c.old.program.Capabilities == nil
	if canRunInside && c.old.Volume.Subfolder == c.now.Volume.Subfolder && (hasProgram("/bin/chown") || hasProgram("/usr/bin/chown")) {
		words := []string{"selfware-node", "exec", "--user", "0"}
		if c.old.IsJob {
			words = append(words, "--new")
		}
		return "`" + cmdline.Join(append(words, c.old.Path, "--", "chown", "-hR", c.now.user.id, c.old.Volume.Path+"/.")) + "`"
	}
	name := c.now.Volume.FullName(t.spec.Name, "")
	volumes, _ := d.client.Volumes(ctx) // without them, the advice says where to look
	for _, v := range volumes {
		if v.Name == name && v.Path != "" {
			command := []string{"chown", "-hR", c.now.user.machineID(), path.Join(v.Path, c.now.Volume.Subfolder)}
			return "`" + cmdline.Join(command) + "` as root on " + v.Node
		}
	}
	return "`chown -hR " + cmdline.Quote(c.now.user.machineID()) + "` on the folder that `selfware-node volumes --json` shows for " + name
}
