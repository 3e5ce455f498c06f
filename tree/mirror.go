package tree

// The limits of Program.Mirror, in bytes. DRBD's metadata has room for the largest size.
const (
	MinMirror = 64 << 20
	MaxMirror = 1 << 40
)

// validateMirrors checks the key mirror of all workers below parent. sizes has the size that each shared volume has got
// so far, by its name.
func validateMirrors(parent string, children []ChildSpec, sizes map[string]int64) error {
	for i := range children {
		c := &children[i]
		if c.Supervisor != nil {
			if err := validateMirrors(parent+"/"+c.ID, c.Children, sizes); err != nil {
				return err
			}
		}
		if c.Program == nil {
			continue
		}
		size := c.Program.Mirror
		if size != 0 && (size < MinMirror || size > MaxMirror || !c.hasVolumes() || c.EachNode) {
			return specError("spec.mirror", text(parent+"/"+c.ID))
		}
		for _, v := range c.Program.Volumes {
			if other, isListed := sizes[v.Name]; isListed && other != size {
				return specError("spec.mirror.group", text(parent+"/"+c.ID), text(v.Name))
			}
			sizes[v.Name] = size
		}
	}
	return nil
}

// MirrorState says whether a volume would survive the loss of its node.
type MirrorState string

const (
	NotMirrored       MirrorState = ""
	MirrorConverting  MirrorState = "converting"
	MirrorProtected   MirrorState = "protected"
	MirrorCatchingUp  MirrorState = "catching_up" // both nodes run, and the standby's copy is not current yet
	MirrorUnprotected MirrorState = "unprotected"
)
