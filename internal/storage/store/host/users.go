package host

import (
	"github.com/selfware/selfware/internal/model/claim"
	"github.com/selfware/selfware/internal/storage/volume"
)

// RecordUser implements claim.Store.
func (h *Host) RecordUser(v claim.Volume, uid int) error { return volume.RecordUser(v.Path, uid) }
