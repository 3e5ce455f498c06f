package fields_test

import (
	"testing"

	"github.com/selfware/selfware/internal/fields"
	"github.com/selfware/selfware/spec"
)

func TestScopedCallerMayUseFilesAndVolumes(t *testing.T) {
	file, err := spec.Parse("shop.yaml", []byte("name: shop\nchildren: [{id: a, run: ./a, user: shop, files: ./build, volumes: data}]"))
	if err != nil {
		t.Fatal(err)
	}
	if refusals := (fields.ScopedCaller{User: "shop"}).CheckFile(&file); refusals != nil {
		t.Errorf("got %v", refusals)
	}
}
