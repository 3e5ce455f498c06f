package tree

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestNamesOfContainersAtTheirLimits(t *testing.T) {
	label := strings.Repeat("a", 63)
	for _, c := range []struct {
		isValid func(string) bool
		longest string
	}{
		{ValidImageName, strings.Repeat("a", maxText)},
		{ValidMountFile, strings.Repeat("a", 255)},
		{ValidHostName, label},
		{ValidHostName, strings.Repeat(label+".", 3) + label[:61]},
	} {
		if !c.isValid(c.longest) || c.isValid(c.longest+"a") {
			t.Errorf("the limit is not %d bytes", len(c.longest))
		}
	}
	if !ValidHostName("a-b") || ValidHostName("-ab") {
		t.Error("a dash may stand only inside a host name")
	}
}

func TestContainerAtItsLimits(t *testing.T) {
	c := &Container{Image: "app", Hosts: make(map[string]string)}
	for i := range MaxMounts {
		c.Mounts = append(c.Mounts, Mount{Path: fmt.Sprintf("/m%03d", i), Host: "/srv"})
		c.Scratch = append(c.Scratch, fmt.Sprint("/s", i))
	}
	for i := range MaxHosts {
		c.Hosts[fmt.Sprint("h", i)] = "192.0.2.1"
	}
	child := ChildSpec{Program: &Program{Container: c}}
	if err := validateContainer("shop/a", child.Program); err != nil {
		t.Error(err)
	}
	if port := (Port{Name: "p", At: 1, Inside: MaxPort}); !port.isValidFor(&child) {
		t.Error("the highest port inside a container is refused")
	}
}

func TestContainerUsesEachPathOnce(t *testing.T) {
	mount := Mount{Path: "/a", Host: "/srv"}
	for _, c := range []Container{{Scratch: []string{"/a", "/b"}, Mounts: []Mount{mount}}, {Mounts: []Mount{mount, mount}}} {
		if err := validateMounts("shop/a", &Program{Container: &c}); err == nil || !strings.Contains(err.Error(), "used once") {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestIsUploaded(t *testing.T) {
	image := []Files{{Arch: "amd64", Digest: "sha256:" + strings.Repeat("0", 64)}}
	for name, p := range map[string]Program{
		"yes: no files":    {},
		"yes: image":       {Container: &Container{Folders: image}},
		"no: files":        {Files: []Files{{Path: "build"}}},
		"no: image":        {Container: &Container{}},
		"no: exposed port": {Container: &Container{Folders: image, Expose: true}},
		"no: mount":        {Container: &Container{Folders: image, Mounts: []Mount{{Files: Files{Path: "conf"}}}}},
	} {
		if p.IsUploaded() != strings.HasPrefix(name, "yes") {
			t.Error(name)
		}
	}
}

func TestFoldersWithoutArchitectureAreForEveryNode(t *testing.T) {
	all := []Files{{Path: "build"}}
	if needed, found := FoldersFor(all, "arm64"); !found || !reflect.DeepEqual(needed, all) {
		t.Errorf("got %v, %v", needed, found)
	}
}

func TestExposeGivesTheVariablePORT(t *testing.T) {
	for _, expose := range []bool{true, false} {
		if p := (Program{Container: &Container{Expose: expose}}); slices.Contains(p.Variables(), EnvPort) != expose {
			t.Errorf("with expose %v the variables are %v", expose, p.Variables())
		}
	}
}

func TestFunctionHasNoPrerequisites(t *testing.T) {
	p := Program{Func: "work", Env: map[string]string{"PATH": "/bin"}}
	if got := p.Prerequisites(); got != (Prerequisites{}) {
		t.Errorf("got %+v", got)
	}
}
