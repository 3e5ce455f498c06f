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
	"strings"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/fileapi"
	"github.com/selfware/selfware/internal/folder"
)

const (
	binaryType = "application/octet-stream"
	jsonType   = "application/json"
	// maxAnswer limits a JSON answer.
	maxAnswer = 64 << 20
)

// Remote calls the routes for the files of one tree.
type Remote struct {
	Client *client.Client
	Tree   string
}

// call is a request to a route below /v1/trees/{name}/files.
type call struct {
	method, route string
	query         url.Values
	contentType   string
	body          io.Reader
}

func jsonCall[T any](route string, message T) call {
	data, _ := json.Marshal(message) // the messages of fileapi always encode
	return call{method: http.MethodPost, route: route, contentType: jsonType, body: bytes.NewReader(data)}
}

func (r Remote) open(ctx context.Context, c call) (io.ReadCloser, error) {
	body, err := r.Client.Stream(ctx, c.method, "/v1/trees/"+url.PathEscape(r.Tree)+"/files"+c.route, c.query, c.contentType, c.body)
	p, answered := errors.AsType[*api.Problem](err)
	switch {
	case err == nil:
		return body, nil
	case answered && p.Code == api.CodeNotFound && strings.Contains(p.Detail, "/openapi.json"): // there is no such route
		return nil, errors.New("`files` needs level 2, but a node runs an older version of selfware; upgrade all nodes first, see `selfware-node upgrade --help`")
	case answered && !isTemporaryCode(p.Code):
		return nil, err
	}
	// Repeating these calls does no harm, so the client's advice to check first would mislead.
	text, _, _ := strings.Cut(err.Error(), "; it may or may not have been done")
	return nil, &temporaryError{text, err}
}

// readAnswer returns up to limit bytes of the answer to a call.
func (r Remote) readAnswer(ctx context.Context, c call, limit int64) ([]byte, error) {
	body, err := r.open(ctx, c)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	data, err := io.ReadAll(io.LimitReader(body, limit))
	if err != nil {
		return nil, brokenAnswer(err)
	}
	return data, nil
}

func fetch[T any](ctx context.Context, r Remote, c call) (answer T, err error) {
	data, err := r.readAnswer(ctx, c, maxAnswer)
	if err != nil {
		return answer, err
	}
	return answer, json.Unmarshal(data, &answer)
}

func brokenAnswer(err error) error {
	return &temporaryError{"the answer of the cluster broke off: " + err.Error(), err}
}

// Describe returns the folders of the tree's current revision, and the architectures of the nodes.
func (r Remote) Describe(ctx context.Context) (fileapi.TreeFiles, error) {
	return fetch[fileapi.TreeFiles](ctx, r, call{method: http.MethodGet})
}

// Manifest returns the manifest of a folder in the cluster.
func (r Remote) Manifest(ctx context.Context, digest string) (*folder.Manifest, error) {
	data, err := r.readAnswer(ctx, call{method: http.MethodGet, route: "/" + digest + "/manifest"}, folder.MaxManifestBytes+1)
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
	body, err := r.open(ctx, jsonCall("/"+digest+"/read", fileapi.WantedBlocks{Blocks: set}))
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
			return brokenAnswer(err)
		}
		if err := use(number, data); err != nil {
			return err
		}
	}
}

// sendManifest sends a manifest to a route of its folder.
func sendManifest[T any](ctx context.Context, r Remote, m *folder.Manifest, c call) (answer T, err error) {
	data, err := m.Encode()
	if err != nil {
		return answer, err
	}
	c.contentType, c.body = binaryType, bytes.NewReader(data)
	return fetch[T](ctx, r, c)
}

// beginUpload sends the manifest of a folder. It first tries to leave out the hashes that the leader has in f.Base. That
// can fail, for example because a new leader lacks the base. Any error that matters occurs again with the whole manifest.
func (r Remote) beginUpload(ctx context.Context, f Folder, m *folder.Manifest) (fileapi.MissingBlocks, error) {
	begin := call{method: http.MethodPut, route: "/" + f.Digest + "/manifest"}
	if f.Base != "" {
		missing, err := r.sendAbridgedManifest(ctx, m, f.Base, begin)
		if err == nil {
			return missing, nil
		}
	}
	return sendManifest[fileapi.MissingBlocks](ctx, r, m, begin)
}

func (r Remote) sendAbridgedManifest(ctx context.Context, m *folder.Manifest, base string, c call) (missing fileapi.MissingBlocks, err error) {
	fingerprints, err := r.readAnswer(ctx, call{method: http.MethodGet, route: "/" + base + "/fingerprints"}, folder.MaxFingerprintBytes)
	if err != nil {
		return missing, err
	}
	data, err := m.EncodeAbridged(fingerprints)
	if err != nil {
		return missing, err
	}
	c.query, c.contentType, c.body = url.Values{"base": {base}}, binaryType, bytes.NewReader(data)
	return fetch[fileapi.MissingBlocks](ctx, r, c)
}
