package host

import "github.com/selfware/selfware/internal/storage/volume"

// SaveSockets implements claim.Store.
func (h *Host) SaveSockets(path string) error { return volume.SaveSockets(path) }

// RestoreSockets implements claim.Store.
func (h *Host) RestoreSockets(path string) error { return volume.RestoreSockets(path) }
