package twins

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestHaveSameImage(t *testing.T) {
	newProgram := func(image, folder string) *tree.Program {
		return &tree.Program{Container: &tree.Container{Image: image}, Volumes: []tree.Volume{{Path: folder}}}
	}
	for _, c := range []struct {
		first, second, secondFolder string
		want                        bool
	}{
		{"etcd:3.5", "etcd:3.5", "/other", true},
		{"etcd:3.5", "etcd:3.6", "/data", true},
		{"etcd", "etcd:3.6@sha256:12", "/data", true},
		{"hub.test:5000/etcd", "hub.test:5000/etcd:3.6", "/data", true},
		{"team/shop:web", "team/shop:db", "/other", false},
		{"hub.test:5000/etcd", "hub.test:5000/redis", "/data", false},
		{"docker-archive:etcd.tar", "docker-archive:redis.tar", "/data", false},
		{"oci:etcd", "oci:redis", "/data", false},
		{"docker-daemon:etcd", "docker-daemon:redis", "/data", false},
		{"docker-daemon:etcd:3.5", "docker-daemon:etcd", "/data", true},
	} {
		if got := HaveSameImage(newProgram(c.first, "/data"), newProgram(c.second, c.secondFolder)); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
