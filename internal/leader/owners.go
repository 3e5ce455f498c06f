package leader

import (
	"context"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// ReadVolumeOwner asks the home of the volume with the full name who owns its top folder, or a subfolder.
func (c *Coordinator) ReadVolumeOwner(ctx context.Context, name, subfolder string) (fileapi.VolumeOwner, error) {
	var volume fsm.Volume
	var exists bool
	c.cfg.Cluster.Machine().View(func(v fsm.View) { volume, exists = v.Volume(name) })
	if !exists {
		return fileapi.VolumeOwner{}, message.Refuse(tree.ErrUnknown, "volume.unknown", message.Plain(name))
	}
	ctx, cancel := context.WithTimeout(ctx, reportsWait)
	defer cancel()
	client := c.clientFor(volume.Home)
	defer c.closeClient(client)
	owner, err := client.ReadVolumeOwner(ctx, name, volume.Generation, subfolder)
	if err != nil {
		return owner, refusalf("cannot read the owner of %s on %s: %v", name, volume.HomeName, err)
	}
	return owner, nil
}
