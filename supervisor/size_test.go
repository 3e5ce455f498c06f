package supervisor_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// programs supervise one goroutine each, and do nothing else.
var programs = map[string]string{
	"ours": `package main

import (
	"context"

	"github.com/selfware/selfware/supervisor"
)

func main() {
	sup, err := supervisor.New("a").AddChild("b", supervisor.ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); return nil })).Build()
	if err != nil {
		panic(err)
	}
	_ = sup.Run(context.Background())
}
`,
	"suture": `package main

import (
	"context"

	"github.com/thejerf/suture/v4"
)

type service struct{}

func (service) Serve(ctx context.Context) error { <-ctx.Done(); return nil }

func main() {
	sup := suture.NewSimple("a")
	sup.Add(service{})
	_ = sup.Serve(context.Background())
}
`,
	"empty": "package main\n\nfunc main() {}\n",
}

// BenchmarkLocalSize: how large a stripped program is that only supervises a goroutine.
func BenchmarkLocalSize(b *testing.B) {
	dir := b.TempDir()
	for b.Loop() {
		for name, text := range programs {
			source, program := filepath.Join(dir, name+".go"), filepath.Join(dir, name)
			if err := os.WriteFile(source, []byte(text), 0o600); err != nil {
				b.Fatal(err)
			}
			if out, err := exec.CommandContext(b.Context(), "go", "build", "-trimpath", "-ldflags=-s -w", "-o", program, source).CombinedOutput(); err != nil {
				b.Fatalf("%v: %s", err, out)
			}
			info, err := os.Stat(program)
			if err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(info.Size())/1e6, name+"-MB")
		}
	}
	b.ReportMetric(0, "ns/op")
}
