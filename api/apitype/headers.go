package apitype

import (
	"time"
)

// Headers of the API.
const (
	// HeaderIndex is the log index of an answer. The answer may include later entries as well.
	HeaderIndex = "X-Selfware-Index"
	// HeaderLevel is Version.Level of the node that has answered.
	HeaderLevel = "X-Selfware-Level"
	// HeaderBy says who asks. It is recorded with the decision; "api" if absent.
	HeaderBy = "X-Selfware-By"
	// HeaderKey is the id of a write. A write is carried out once for each id and content,
	// however often it is sent. If there is no id, the node creates one.
	HeaderKey = "Idempotency-Key"
	// HeaderNode is the name of the node that a log comes from.
	HeaderNode = "X-Selfware-Node"
	// HeaderCode is the code of a Problem.
	HeaderCode = "X-Selfware-Code"
)

// KeepAlive is how often a stream sends something if there is nothing to report.
const KeepAlive = 15 * time.Second
