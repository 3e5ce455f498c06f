package upload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file gives children the HEALTHCHECK of their images. The check is not in an image's folder, where it would change the
// digest of images that run already. The tree keeps it in Container.Info instead.

// maxStoredCheckBytes limits ImageInfo.HealthCheck. A longer check is read from the image again.
const maxStoredCheckBytes = 4096

// HealthCheckUser decides which children use the HEALTHCHECK of their images. id is the id of a child.
type HealthCheckUser interface {
	// IsAwaited reports whether another child waits until this child is ready.
	IsAwaited(id string) bool
	// WantsHealthCheck reports whether the child uses the check, if its image has one.
	WantsHealthCheck(id string) bool
	// CanHealthCheckWait reports whether the check is no reason to restart the child.
	CanHealthCheckWait(id string) bool
	// AdoptHealthCheck gives a check to c, which is a child of s.
	AdoptHealthCheck(s *tree.Spec, c *tree.ChildSpec, check image.HealthCheck) error
	// KeepRunningHealthCheck gives c the command that checks it in the current revision, and reports whether there is one.
	KeepRunningHealthCheck(c *tree.ChildSpec) bool
	// WarnOfHealthCheck is called for a child that does not want the check of a new image.
	WarnOfHealthCheck(c *tree.ChildSpec, check image.HealthCheck, warn func(string))
}

// decodeHealthCheck returns the check of a child's image. Its Test is empty if the image has none.
func (u imageUse) decodeHealthCheck() (check image.HealthCheck, isKnown bool) {
	err := json.Unmarshal([]byte(u.child.Program.Container.Info.HealthCheck), &check)
	return check, err == nil
}

// adoptHealthChecks gives the children the checks that they want. It returns the children whose checks can wait.
func (d *Deploy) adoptHealthChecks(ctx context.Context, t *treeFile) (postponed []imageUse, _ error) {
	if t.HealthChecks == nil {
		return nil, nil
	}
	for _, u := range t.images {
		switch check, isKnown := u.decodeHealthCheck(); {
		case isKnown && len(check.Test) == 0:
			if t.HealthChecks.WantsHealthCheck(u.child.ID) && !t.hasAll(u.child.Program.Container.Folders) {
				d.warnOfChild(t, u.path, "another service waits until it is healthy, but its image has no HEALTHCHECK, "+
					"so that service waits only for its start and its port; give it a `healthcheck`")
			}
		case !t.HealthChecks.WantsHealthCheck(u.child.ID):
			if isKnown && !t.hasAll(u.child.Program.Container.Folders) {
				t.HealthChecks.WarnOfHealthCheck(u.child, check, func(warning string) { d.warnOfChild(t, u.path, warning) })
			}
		case t.HealthChecks.CanHealthCheckWait(u.child.ID):
			postponed = append(postponed, u)
		default:
			if err := d.adoptHealthCheck(ctx, t, u); err != nil {
				return nil, err
			}
		}
	}
	return postponed, nil
}

// adoptWithRestarts gives their checks to those children that restart for another reason. Otherwise a project that an earlier
// version has deployed would restart its database although it has not changed.
func (d *Deploy) adoptWithRestarts(ctx context.Context, t *treeFile, postponed []imageUse) error {
	if len(postponed) == 0 {
		return nil
	}
	plan, err := d.client.Plan(ctx, string(spec.Format(t.spec)))
	if err != nil {
		return err
	}
	for _, u := range postponed {
		if restartsChild(plan.Changes, u.path) {
			err = errors.Join(err, d.adoptHealthCheck(ctx, t, u))
			continue
		}
		u.child.Program.Container.Info.HealthCheck = "" // so that the next deploy postpones it too
		d.warnOfChild(t, u.path, "the HEALTHCHECK of its image is not used yet, to avoid a restart; "+
			"it is used from the next change to the service's image or settings")
	}
	return err
}

// adoptHealthCheck gives a child the check of its image, if there is one.
func (d *Deploy) adoptHealthCheck(ctx context.Context, t *treeFile, u imageUse) error {
	if _, isKnown := u.decodeHealthCheck(); !isKnown {
		if err := d.readHealthCheck(ctx, t, u); err != nil {
			effect := "other services do not wait for it"
			if t.HealthChecks.KeepRunningHealthCheck(u.child) {
				effect = "the service keeps the health check that it runs with"
			}
			d.warnOfChild(t, u.path, fmt.Sprintf("the cluster has not stored the HEALTHCHECK of its image, so %s; "+
				"give the service a `healthcheck`, or apply with --pull. The check cannot be read again: %v", effect, err))
			return nil
		}
	}
	check, _ := u.decodeHealthCheck()
	if len(check.Test) == 0 {
		return nil
	}
	if err := t.HealthChecks.AdoptHealthCheck(&t.spec, u.child, check); err != nil {
		return fmt.Errorf("%s: cannot use the HEALTHCHECK of the image of %s: %w; give the service a `healthcheck` with `test`", t.Path, u.path, err)
	}
	return nil
}

// readHealthCheck sets the check in Container.Info, for a pinned image that was stored without it. Only its layers show whether
// the registry still has the same image.
func (d *Deploy) readHealthCheck(ctx context.Context, t *treeFile, u imageUse) error {
	c := u.child.Program.Container
	entry, found := d.recallImage(ctx, t, c.Image, c.Folders[0].Arch)
	if !found {
		read, err := d.readAndRemember(ctx, t, c.Image, c.Folders[0].Arch)
		if err != nil {
			return err
		}
		entry = newCacheEntry(read)
	}
	if entry.Digest != c.Folders[0].Digest {
		return fmt.Errorf("%s is now another image", image.Name(c.Image))
	}
	c.Info.HealthCheck = entry.HealthCheck
	return nil
}

// omitUnneededInfo keeps Container.Info only where a later deploy needs it. That is so for an image
// in a registry, which may not be read again. For an awaited child without a check, it shows that no check has been postponed.
func (t *treeFile) omitUnneededInfo() {
	for _, u := range t.images {
		p := u.child.Program
		if u.hasGivenFolders {
			continue // the file may have been printed from a project's tree
		}
		lacksCheck := p.Readiness == nil || len(p.Readiness.Exec) == 0
		isNeeded := t.HealthChecks != nil && (image.IsInRegistry(p.Container.Image) || lacksCheck && t.HealthChecks.IsAwaited(u.child.ID))
		if !isNeeded {
			p.Container.Info = tree.ImageInfo{}
		}
		if len(p.Container.Info.HealthCheck) > maxStoredCheckBytes {
			p.Container.Info.HealthCheck = ""
		}
	}
}
