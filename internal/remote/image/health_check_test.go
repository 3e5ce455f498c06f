package image

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"
)

func TestHealthCheckHasItsStartIntervalAndIgnoresShell(t *testing.T) {
	const text = `{"os": "linux", "config": {"User": "app", "Shell": ["bash", "-o", "pipefail", "-c"],
		"Healthcheck": {"Test": ["CMD-SHELL", "ping"], "StartInterval": 1000000000, "Retries": 2}}}`
	var c configFile
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		t.Fatal(err)
	}
	want := HealthCheck{Test: []string{"CMD-SHELL", "ping"}, StartInterval: time.Second, Retries: 2}
	if got := c.healthCheck(); !reflect.DeepEqual(got, want) || c.OS != "linux" || c.Config.User != "app" {
		t.Errorf("got %+v in %+v", got, c)
	}
}
