package runner

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

func writeProgram(t *testing.T, path, text string, mode os.FileMode) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), mode); err != nil {
		t.Fatal(err)
	}
	return path
}

// refuses starts s directly and through the helper, and expects these words about its end.
func (g *rig) refuses(s Spec, want string) {
	g.Helper()
	for _, s.NoNewPrivs = range []bool{false, true} {
		g.start(s)
		if e := g.wait("c", Failed, Exited); !strings.Contains(e.Err, want) || e.Unfit != (e.Kind == Failed) {
			g.Errorf("%s, unfit %v; want %q", e, e.Unfit, want)
		}
	}
}

func TestRefusedProgramsAreExplained(t *testing.T) {
	g, dir := newRig(t, Config{}), t.TempDir()
	data, err := os.ReadFile("/bin/true")
	if err != nil {
		t.Fatal(err)
	}
	elf := string(data)
	writeProgram(t, dir+"/unexecutable", elf, 0o644)
	writeProgram(t, dir+"/loop", "#!./loop\n", 0o755)
	for i, c := range []struct{ file, want string }{
		{"#!/bin/sh\r\n", "carriage return"},
		{"#!/bin/sh -e\r\n", "carriage return"},
		{"#!/usr/bin/env sh\r\n", "carriage return"},
		{"\ufeff#!/bin/sh\n", "byte-order mark"},
		{"\xff\xfe#\x00!\x00", "UTF-16"},
		{"#! /no/such\x1b -u\n", `"/no/such\x1b", does not exist`},
		{"#!/usr/bin/env no-such\n", `"no-such": not found in PATH`},
		{"#!/usr/bin/env sh -e\n", "env -S"},
		{"#!./unexecutable\n", "no execute permission"},
		{"#!./loop\n", "leads into a loop"},
		{"#!/\n", "not a regular file"},
		{"#!\n", "names no interpreter"},
		{"#!" + strings.Repeat("/long", 60) + "\n", "longer than"},
		{"\n#!/bin/sh\n", "before its #! line"},
		{"true\n", "has no #! line"},
		{"", "empty"},
		{"\xcf\xfa\xed\xfe", "macOS"},
		{elf[:18] + "\x16\x00" + elf[20:], "built for the architecture s390x"},
		{elf[:70], "damaged"},
		{strings.Replace(elf, "/ld-", "/no-", 1), "/no-"},
	} {
		g.refuses(Spec{Argv: []string{writeProgram(t, fmt.Sprint(dir, "/", i), c.file, 0o755)}, Dir: dir}, c.want)
	}
	g.refuses(Spec{Argv: []string{dir + "/unexecutable"}}, "chmod +x")

	g.start(Spec{Argv: []string{writeProgram(t, dir+"/sound", "#!/usr/bin/env sh\nexit 127\n", 0o755)}})
	if e := g.wait("c", Exited); e.Err != "" {
		t.Errorf("a first line without a mistake is blamed: %s", e)
	}
}

func TestDeniedProgramsAreExplained(t *testing.T) {
	need.Root(t)
	g, dir := newRig(t, Config{}), t.TempDir()
	g.refuses(Spec{Argv: []string{writeProgram(t, dir+"/p", "#!/bin/sh\n", 0o755)}, User: "nobody"}, filepath.Dir(dir)+`" (mode 0700`)
	if err := unix.Mount("tmpfs", dir, "tmpfs", unix.MS_NOEXEC, ""); err != nil {
		t.Skip("cannot mount:", err)
	}
	defer unix.Unmount(dir, unix.MNT_DETACH)
	g.refuses(Spec{Argv: []string{writeProgram(t, dir+"/p", "#!/bin/sh\n", 0o755)}}, "mounted noexec")
}

func TestRealTimeSignalByName(t *testing.T) {
	g := newRig(t, Config{})
	g.start(Spec{Argv: []string{"sleep", "100"}, StopSignal: "RTMIN+20"})
	g.wait("c", Up)
	g.Stop("c", "test")
	if e := g.wait("c", Exited); e.Signal != "SIGRTMAX-10" {
		t.Error(e)
	}
}

func FuzzHead(f *testing.F) {
	head, _ := readFileHead(nil, "/bin/true")
	f.Add(head)
	f.Add(append([]byte(elfMagic), bytes.Repeat([]byte{0xff}, elfHeaderSize)...))
	f.Add([]byte("#! /bin/sh\t-e\r\n"))
	f.Fuzz(func(t *testing.T, head []byte) {
		words, _ := parseShebang(head)
		for _, found := range append(words, elfLoaderPath(head)) {
			if !bytes.Contains(head, []byte(found)) {
				t.Fatalf("%q is not in the file", found)
			}
		}
		if why := describeNonProgram(head); why == "" || strings.ContainsAny(why, "\x1b\r\n") {
			t.Fatalf("%q", why)
		}
	})
}
