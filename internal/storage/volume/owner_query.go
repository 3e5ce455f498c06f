package volume

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"os/user"
	"strconv"

	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/tree"
)

// ReadOwner asks the store of a volume's home who owns the volume's top folder, or a subfolder. base is the URL of that
// store, without a path.
func ReadOwner(ctx context.Context, client *http.Client, base, name string, generation uint64, subfolder string) (o fileapi.VolumeOwner, _ error) {
	address := addressOf(base, "owner", name, generation) + "&subfolder=" + url.QueryEscape(subfolder)
	body, err := callStore(ctx, client, http.MethodGet, address, nil)
	if err != nil {
		return o, err
	}
	defer body.Close()
	err = json.NewDecoder(io.LimitReader(body, maxErrorSize)).Decode(&o)
	return o, err
}

func (m *Manager) serveOwner(w http.ResponseWriter, r request) error {
	if !tree.ValidVolumeName(r.volume) {
		return fmt.Errorf("%q is not the name of a volume", r.volume)
	}
	if _, err := m.waitInstalled(r.Context(), r.volume, r.generation); err != nil {
		return err
	}
	o, err := describeOwner(Path(m.cfg.Place.Store, r.volume), r.URL.Query().Get("subfolder"))
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(o)
}

// describeOwner describes a folder of the volume at path, and changes nothing.
func describeOwner(path, subfolder string) (o fileapi.VolumeOwner, _ error) {
	r, err := readRecord(path)
	if err != nil {
		return o, err
	}
	dir, err := os.OpenInRoot(path, cmp.Or(subfolder, ".")+"/") // the slash refuses anything but a folder
	if errors.Is(err, fs.ErrNotExist) && subfolder != "" {
		return fileapi.VolumeOwner{Unused: true, Empty: true}, nil
	}
	if err != nil {
		return o, err
	}
	defer dir.Close()
	info, err := dir.Stat()
	if err != nil {
		return o, err
	}
	o.UID, o.Empty = statOf(info).Uid, !hasData(path, dir)
	o.Unused, o.KnowsWriters = subfolder == "" && r.User == nil, r.Shared[subfolder].Writers != nil
	if account, err := user.LookupId(strconv.Itoa(int(o.UID))); err == nil {
		o.Name = account.Username
	}
	return o, nil
}
