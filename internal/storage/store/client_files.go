package store

import (
	"bytes"
	"context"
	"io"
	"net/url"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

// Upload says what a store still needs of a folder.
type Upload struct {
	// Complete is set if the store has the folder. Then there is nothing to send or to finish.
	Complete bool `cbor:"complete,omitempty"`
	// Missing has the blocks to send, and MissingBytes is their size before compression.
	Missing      folder.BlockSet `cbor:"missing"`
	MissingBytes int64           `cbor:"missing_bytes,omitempty"`
}

// Fingerprints returns the result of folder.Manifest.Fingerprints for a folder that the store has.
func (c *Client) Fingerprints(ctx context.Context, f plan.Folder) (io.ReadCloser, error) {
	return c.post(ctx, folderPath(pathFingerprints, f), nil)
}

// BeginUpload begins or resumes the upload of a folder. If base is empty, the manifest is the result of
// folder.Manifest.Encode. Otherwise it is the result of EncodeAbridged, and base is the digest of the tree's folder whose
// Fingerprints were used.
func (c *Client) BeginUpload(ctx context.Context, f plan.Folder, base string, manifest io.Reader) (Upload, error) {
	return postForAnswer[Upload](ctx, c, c.uploadPath(pathUploadBegin, f)+"&base="+url.QueryEscape(base), manifest)
}

// PreviewUpload is like BeginUpload without a base, but the store changes nothing.
func (c *Client) PreviewUpload(ctx context.Context, f plan.Folder, manifest io.Reader) (Upload, error) {
	return postForAnswer[Upload](ctx, c, c.uploadPath(pathUploadPreview, f), manifest)
}

// ignoreRoomParameter is in the query of a request from PreviewBlocks.
const ignoreRoomParameter = "ignore-room"

// PreviewBlocks is like PreviewUpload, but also answers if the folder does not fit.
func (c *Client) PreviewBlocks(ctx context.Context, f plan.Folder, manifest io.Reader) (Upload, error) {
	return postForAnswer[Upload](ctx, c, c.uploadPath(pathUploadPreview, f)+"&"+ignoreRoomParameter, manifest)
}

// UploadBlocks sends a stream of blocks, as folder.Reader.Send writes it. The store keeps the valid blocks even if the
// call fails, except with ErrNoSpace. The error is ErrNotFound if the upload has not begun on this store, or has expired.
func (c *Client) UploadBlocks(ctx context.Context, f plan.Folder, stream io.Reader) error {
	return c.postOnly(ctx, folderPath(pathUploadBlocks, f), stream)
}

// FinishUpload returns when the folder is complete and synced. The error is ErrConflict if blocks are missing.
func (c *Client) FinishUpload(ctx context.Context, f plan.Folder) error {
	return c.postOnly(ctx, folderPath(pathUploadFinish, f), nil)
}

// EncodedManifest returns the manifest of a folder that the store has, as input for folder.Decode. The caller must check
// it against the digest.
func (c *Client) EncodedManifest(ctx context.Context, f plan.Folder) (io.ReadCloser, error) {
	return c.post(ctx, folderPath(pathManifest, f), nil)
}

// Blocks returns a stream with blocks of a folder, for folder.NewDecoder or folder.Writer.Receive. If the store finds
// that a block is damaged, the stream is cut off there.
func (c *Client) Blocks(ctx context.Context, f plan.Folder, set folder.BlockSet) (io.ReadCloser, error) {
	data, err := encodeMessage(set)
	if err != nil {
		return nil, err
	}
	return c.post(ctx, folderPath(pathBlocks, f), bytes.NewReader(data))
}
