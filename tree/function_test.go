package tree

import "testing"

// TestFunctionSettings checks that the error names the setting that a function cannot have. TestValidate
// has further settings.
func TestFunctionSettings(t *testing.T) {
	for key, p := range map[string]Program{
		"env_file":       {MoreEnvFiles: []string{"env"}},
		"env_format":     {ComposeEnv: true},
		"env_inherit":    {EnvInherit: []string{"TZ"}},
		"limits":         {Resources: &Resources{}},
		"stop_signal_to": {SignalsFirst: true},
		"pid_file":       {PIDFile: "pid"},
		"notify_socket":  {NotifySocket: "path"},
		"log":            {Log: &Log{}},
		"no_new_privs":   {NoNewPrivs: true},
		"capabilities":   {Capabilities: &Only{}},
		"writes":         {Writes: &Only{}},
		"ports":          {Ports: []Port{{Name: "web", At: 80}}},
		"uses":           {Uses: map[string]string{"DB": "shop/db"}},
		"secrets":        {Secrets: map[string]string{"key": "shop/key"}},
	} {
		p.Func = "f"
		checkWorker(t, "shop/a: "+key+" is for processes", func(w *ChildSpec) { w.Program = &p })
	}
	checkWorker(t, "", func(w *ChildSpec) {
		w.Program = &Program{Func: "f", Probe: &Probe{Notify: true}, Liveness: &Liveness{Heartbeat: 1}}
	})
}
