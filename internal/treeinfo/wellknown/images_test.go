package wellknown

import (
	"strings"
	"testing"
)

func TestImageVolumes(t *testing.T) {
	for image, want := range map[string]string{
		"postgres:17.2-alpine": OldPostgresVolume, "postgres:18": NewPostgresVolume, "postgres:alpine3.20": NewPostgresVolume,
		"timescale/timescaledb:2.20-pg18": NewPostgresVolume, "example.com:5000/library/redis:7@sha256:00": "/data",
		"mongo": "/data/db /data/configdb", "bitnami/redis": "", "example.com/app": "", "": "",
	} {
		if got := strings.Join(ImageVolumes(image), " "); got != want {
			t.Errorf("%s has the volumes %q, want %q", image, got, want)
		}
	}
}
