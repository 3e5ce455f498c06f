package upload

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/fileapi"
)

// This file asks the leader to make room before an upload.

const (
	planRoomRoute = "/plan-room"
	makeRoomRoute = "/make-room"
	// maxRoomAttempts is how often a deploy is tried while something else takes the room that was made for it.
	maxRoomAttempts = 3
	// maxRoomManifests limits the bytes of the manifests in one request. Further folders count with their full size.
	maxRoomManifests = 48 << 20
)

// deliverWithRoom makes room and calls Deliver.
func (d *Deploy) deliverWithRoom(ctx context.Context, all []Delivery, submit func() error) (result Result, err error) {
	submitted := false
	for attempt := 0; ; attempt++ {
		isShort, roomErr := d.makeRoom(ctx)
		if roomErr != nil {
			return result, roomErr
		}
		if attempt > 0 && !isShort || attempt == maxRoomAttempts {
			return result, err
		}
		result, err = Deliver(ctx, d.client, all, d.opts.Progress, func() error {
			submitted = true
			return submit()
		})
		if submitted || !hasCode(err, apitype.CodeRefused) {
			return result, err
		}
	}
}

// makeRoom makes room for all trees, and reports whether it was short. No tree gives up a revision if another cannot fit.
func (d *Deploy) makeRoom(ctx context.Context) (isShort bool, err error) {
	for _, t := range d.trees[1:] {
		if _, err := d.askForRoom(ctx, t, planRoomRoute); err != nil {
			return false, err
		}
	}
	for _, t := range d.trees {
		room, err := d.askForRoom(ctx, t, makeRoomRoute)
		if err != nil {
			return false, err
		}
		d.warnOfDropped(t, room, "no longer keeps")
		isShort = isShort || len(room.Short) > 0
	}
	return isShort, nil
}

// askForRoom sends the sizes of a tree's new folders to a route. If room may be short, it sends their manifests too.
func (d *Deploy) askForRoom(ctx context.Context, t *treeFile, route string) (room fileapi.RoomAnswer, err error) {
	if len(t.uses) == 0 {
		return room, nil
	}
	d.opts.Progress("the nodes to find room for the files of " + t.spec.Name)
	for _, exact := range []bool{false, true} {
		message, err := t.newRoomRequest(exact)
		if err != nil {
			return room, err
		}
		err = Retry(ctx, func() (_ bool, err error) {
			req := newJSONRequest(route, message)
			req.contentType, req.query = binaryType, url.Values{"exact": {strconv.FormatBool(exact)}}
			room, err = requestJSON[fileapi.RoomAnswer](ctx, d.remoteOf(t), req)
			return false, err
		})
		if err != nil || len(room.Short) == 0 {
			return room, err
		}
	}
	return room, nil
}

func (t *treeFile) newRoomRequest(withManifests bool) (fileapi.RoomRequest, error) {
	request, size := fileapi.RoomRequest{File: t.Text}, 0
	for _, f := range t.newDelivery().Folders {
		if f.Present {
			continue
		}
		var encoded []byte
		m, err := f.Open()
		if err == nil && withManifests {
			encoded, err = m.Encode()
		}
		if err != nil {
			return request, err
		}
		size += len(encoded)
		if size > maxRoomManifests {
			encoded = nil
		}
		request.Folders = append(request.Folders, fileapi.NewFolder{Digest: f.Digest, Base: f.Base, Bytes: m.DiskSize(), Inodes: m.CountInodes(), Manifest: encoded})
	}
	return request, nil
}

func (d *Deploy) warnOfDropped(t *treeFile, room fileapi.RoomAnswer, verb string) {
	var revisions []string
	for _, number := range room.Dropped {
		revisions = append(revisions, fmt.Sprint("revision ", number))
	}
	if len(revisions) > 0 {
		d.opts.Warn(t.Path, fmt.Sprintf("to make room on %s, %s %s %s for a rollback", listNames(room.Short), t.spec.Name, verb, textutil.AndList(revisions)))
	}
}

// Prune gives up the old revisions whose files take room, and returns their numbers.
func (r Remote) Prune(ctx context.Context) ([]int, error) {
	room, err := requestJSON[fileapi.RoomAnswer](ctx, r, request{method: http.MethodPost, route: "/prune"})
	return room.Dropped, err
}
