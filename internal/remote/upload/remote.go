package upload

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
)

const (
	binaryType = "application/octet-stream"
	jsonType   = "application/json"
	// maxAnswerBytes limits a JSON answer.
	maxAnswerBytes = 64 << 20
)

// Remote calls the routes for the files of one tree.
type Remote struct {
	Client *client.Client
	Tree   string
}

// request is a request to a route below /v1/trees/{name}/files.
type request struct {
	method, route string
	query         url.Values
	contentType   string
	body          io.Reader
}

func newJSONRequest[T any](route string, message T) request {
	data, _ := json.Marshal(message) // the messages of fileapi always encode
	return request{method: http.MethodPost, route: route, contentType: jsonType, body: bytes.NewReader(data)}
}

// sendRequest returns the body of the answer. If another attempt may succeed, the error is a *temporaryError.
func (r Remote) sendRequest(ctx context.Context, req request) (io.ReadCloser, error) {
	body, err := r.Client.Stream(ctx, req.method, "/v1/trees/"+url.PathEscape(r.Tree)+"/files"+req.route, req.query, req.contentType, req.body)
	p, answered := errors.AsType[*apitype.Problem](err)
	switch {
	case err == nil:
		return body, nil
	case answered && !isTemporaryCode(p.Code):
		return nil, err
	}
	// Repeating these requests does no harm, so the client's advice to check first would mislead.
	return nil, &temporaryError{textutil.OmitCheckFirstAdvice(err.Error()), err}
}

// readAnswer returns up to limit bytes of the answer to a request.
func (r Remote) readAnswer(ctx context.Context, req request, limit int64) ([]byte, error) {
	body, err := r.sendRequest(ctx, req)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	data, err := io.ReadAll(io.LimitReader(body, limit))
	if err != nil {
		return nil, brokenAnswerError(err)
	}
	return data, nil
}

// requestJSON sends a request and decodes its answer.
func requestJSON[T any](ctx context.Context, r Remote, req request) (answer T, err error) {
	data, err := r.readAnswer(ctx, req, maxAnswerBytes)
	if err != nil {
		return answer, err
	}
	if err := json.Unmarshal(data, &answer); err != nil {
		return answer, fmt.Errorf("cannot understand the answer of the cluster: %w", err)
	}
	return answer, nil
}

func brokenAnswerError(err error) error {
	return &temporaryError{"the answer of the cluster broke off: " + err.Error(), err}
}

// Describe returns the folders of the tree's current revision, and the architectures of the nodes.
func (r Remote) Describe(ctx context.Context) (fileapi.TreeFiles, error) {
	return requestJSON[fileapi.TreeFiles](ctx, r, request{method: http.MethodGet})
}

// Manifest returns the manifest of a folder in the cluster.
func (r Remote) Manifest(ctx context.Context, digest string) (*folder.Manifest, error) {
	data, err := r.readAnswer(ctx, request{method: http.MethodGet, route: "/" + digest + "/manifest"}, folder.MaxManifestBytes+1)
	if err != nil {
		return nil, err
	}
	m, err := folder.Decode(data)
	if err == nil && m.Digest() != digest {
		return nil, fmt.Errorf("the cluster sent the manifest %s instead of %s", m.Digest(), digest)
	}
	return m, err
}

// ReadBlocks downloads blocks of a folder, and calls use with each after it has been verified. The data is valid only
// during the call.
func (r Remote) ReadBlocks(ctx context.Context, digest string, index *folder.Index, set folder.BlockSet, use func(number int, data []byte) error) error {
	body, err := r.sendRequest(ctx, newJSONRequest("/"+digest+"/read", fileapi.WantedBlocks{Blocks: set}))
	if err != nil {
		return err
	}
	defer body.Close()
	for blocks := folder.NewDecoder(body); ; {
		number, data, err := blocks.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = index.Verify(number, data)
		}
		if err != nil {
			return brokenAnswerError(err)
		}
		if err := use(number, data); err != nil {
			return err
		}
	}
}

// sendManifest sends a manifest to a route of its folder.
func sendManifest[T any](ctx context.Context, r Remote, m *folder.Manifest, req request) (answer T, err error) {
	data, err := m.Encode()
	if err != nil {
		return answer, err
	}
	req.contentType, req.body = binaryType, bytes.NewReader(data)
	return requestJSON[T](ctx, r, req)
}

// beginUpload sends the manifest of a folder. It first tries to leave out the hashes that the leader has in f.Base. That
// can fail, for example because a new leader lacks the base. Any error that matters occurs again with the whole manifest.
func (r Remote) beginUpload(ctx context.Context, f Folder, m *folder.Manifest) (fileapi.MissingBlocks, error) {
	begin := request{method: http.MethodPut, route: "/" + f.Digest + "/manifest"}
	if f.Base != "" {
		missing, err := r.sendAbridgedManifest(ctx, m, f.Base, begin)
		if err == nil {
			return missing, nil
		}
	}
	return sendManifest[fileapi.MissingBlocks](ctx, r, m, begin)
}

func (r Remote) sendAbridgedManifest(ctx context.Context, m *folder.Manifest, base string, req request) (missing fileapi.MissingBlocks, err error) {
	fingerprints, err := r.readAnswer(ctx, request{method: http.MethodGet, route: "/" + base + "/fingerprints"}, folder.MaxFingerprintBytes)
	if err != nil {
		return missing, err
	}
	data, err := m.EncodeAbridged(fingerprints)
	if err != nil {
		return missing, err
	}
	req.query, req.contentType, req.body = url.Values{"base": {base}}, binaryType, bytes.NewReader(data)
	return requestJSON[fileapi.MissingBlocks](ctx, r, req)
}
