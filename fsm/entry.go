package fsm

// DecodeEntry decodes a log entry, for tools that inspect a log. After an error, the caller must not
// continue with later entries.
func DecodeEntry(data []byte) (Entry, error) { return decodeEntry(data) }
