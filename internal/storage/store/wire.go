package store

import (
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/internal/wire/plan"
)

// PollTime is the longest time for which a store holds back the answer to Client.WaitReport.
const PollTime = 20 * time.Second

// The routes of a store. All take POST.
const (
	pathPlan          = "/v1/plan"
	pathPlanChanges   = "/v1/plan-changes"
	pathReport        = "/v1/report"
	pathVolumeUse     = "/v1/volume-use"
	pathCommands      = "/v1/volumes-of-commands"
	pathEraseLogs     = "/v1/erase/logs"
	pathEraseCopies   = "/v1/erase/copies"
	pathManifest      = "/v1/files/manifest"
	pathBlocks        = "/v1/files/blocks"
	pathFingerprints  = "/v1/files/fingerprints"
	pathUploadBegin   = "/v1/upload/begin"
	pathUploadPreview = "/v1/upload/preview"
	pathUploadBlocks  = "/v1/upload/blocks"
	pathRoom          = "/v1/upload/room"
	pathUploadDiscard = "/v1/upload/discard"
	pathUploadFinish  = "/v1/upload/finish"
)

// headerUrgent marks the requests of an urgent fetch; see plan.Wanted.Urgent.
const headerUrgent = "Selfware-Urgent"

// maxMessage limits the size of a plan, a report or a list of blocks.
const maxMessage = 64 << 20

// knownReport identifies the report that a caller already has.
type knownReport struct {
	Run  uint64       `cbor:"run"`
	Seq  uint64       `cbor:"seq"`
	Plan plan.Version `cbor:"plan"`
	// KnownCopies is the reportMessage.CopiesID of the copies that the caller has, or 0.
	KnownCopies uint64 `cbor:"known_copies,omitempty"`
}

// volumeUse lists the folders of volumes on which a worker has started or exited.
type volumeUse struct {
	Paths []string `cbor:"paths"`
	// Wait delays the answer until the leader has recorded the marks of all volumes.
	Wait bool `cbor:"wait"`
}

func encodeMessage[Message any](m Message) ([]byte, error) { return cbor.Marshal(m) }

// readMessage decodes all of r. It ignores unknown fields, which a newer node may send.
func readMessage[Message any](r io.Reader) (Message, error) {
	var m Message
	data, err := io.ReadAll(io.LimitReader(r, maxMessage+1))
	if err != nil {
		return m, err
	}
	if len(data) > maxMessage {
		return m, errorf(ErrBadInput, "the message is larger than %d MiB", maxMessage>>20)
	}
	mode, err := cbor.DecOptions{MaxArrayElements: 4 << 20, MaxNestedLevels: 64, UTF8: cbor.UTF8DecodeInvalid}.DecMode()
	if err != nil {
		return m, err
	}
	if err := mode.Unmarshal(data, &m); err != nil {
		return m, errorf(ErrBadInput, "cannot decode the message: %v", err)
	}
	return m, nil
}

// writeMessage answers a request with m.
func writeMessage[Message any](w http.ResponseWriter, m Message) error {
	data, err := encodeMessage(m)
	if err != nil {
		return fmt.Errorf("cannot encode the answer: %w", err)
	}
	w.Header().Set("Content-Type", "application/cbor")
	_, _ = w.Write(data) // The caller notices a lost answer.
	return nil
}
