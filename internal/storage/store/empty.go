package store

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"runtime"
	"slices"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/plan"
)

// AnswerWithoutStore answers for a node whose store does not exist (see Exists), and does not create it. It returns false if
// the request needs a store: a plan that is not empty, the beginning of an upload, or a list of a repository.
// Then it has written nothing, and r can be passed on. SetCaller must have been called. An empty arch stands for runtime.GOARCH.
// onVolumesHere is called if a plan says that the node has volumes, which proves that it has had a store.
func AnswerWithoutStore(w http.ResponseWriter, r *http.Request, node Node, arch string, onVolumesHere func()) (answered bool) {
	answered, err := answerWithoutStore(w, r, node, cmp.Or(arch, runtime.GOARCH), onVolumesHere)
	if err != nil {
		WriteError(w, err)
		return true
	}
	return answered
}

func answerWithoutStore(w http.ResponseWriter, r *http.Request, node Node, arch string, onVolumesHere func()) (bool, error) {
	caller, err := authorizeRoute(r)
	usesRepository := slices.Contains([]string{volume.SnapshotsPath, volume.ExportBackupPath, volume.EraseSnapshotsPath}, r.URL.Path)
	if err != nil || usesRepository && !caller.Worker {
		return false, err
	}
	report := plan.Report{Seq: 1, Arch: arch, Empty: true}
	switch r.URL.Path {
	case pathPlan:
		var body bytes.Buffer
		p, err := readMessage[plan.Plan](io.TeeReader(r.Body, &body))
		if p.HasVolumesHere() {
			onVolumesHere()
		}
		if err != nil || !p.IsEmpty() {
			r.Body = io.NopCloser(&body)
			return false, err
		}
		report.Plan, report.ImageLacks = p.Version, findImageLacks(r.Context(), node, p)
		return true, writeMessage(w, report)
	case pathReport:
		known, err := readMessage[knownReport](r.Body)
		if err != nil {
			return false, err
		}
		if known.Run == report.Run && known.Seq == report.Seq {
			report.Plan = known.Plan
			wait.Sleep(r.Context(), PollTime)
		}
		return true, writeMessage(w, report)
	case pathUploadPreview:
		return true, previewWithoutStore(w, r)
	case pathUploadBegin:
		return false, nil
	}
	return false, errorf(ErrNotFound, "this node has no files and no volumes")
}
