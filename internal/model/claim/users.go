package claim

// UserRecorder is a Store that remembers the user of each volume.
type UserRecorder interface {
	// RecordUser says that a child with this uid has run on a volume. It does nothing if the store knows the volume's user.
	RecordUser(v Volume, uid int) error
}
