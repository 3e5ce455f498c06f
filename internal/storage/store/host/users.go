package host

import (
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/claim"
)

// RecordUser implements claim.Store.
func (h *Host) RecordUser(v claim.Volume, uid int) error { return volume.RecordUser(v.Path, uid) }
