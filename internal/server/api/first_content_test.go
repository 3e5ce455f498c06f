package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/spec"
)

func TestChangedFirstContentIsARisk(t *testing.T) {
	w := newImageWorld(t)
	shop := "edition: 2\nname: shop\nchildren:\n  - {id: web, image: 'docker-archive:" + imageWithVersion(t, "1").Archive(t, "web:1") + "', " +
		"volumes: {media: /media, conf: {path: /conf, shared: true, subfolder: conf}}, first_content: {/media: ./media, /conf: ./conf}}\n"
	writeMany := func(dir, text string) {
		for i := range fileapi.MaxListedChanges + 1 {
			w.write(fmt.Sprintf("media/%s/%03d", dir, i), []byte(text))
		}
	}
	review := func(file string) (risks, warnings string) {
		opts := upload.Options{Warn: func(_, warning string) { warnings += warning + "\n" }}
		d := must(upload.Prepare(t.Context(), w.client(), []upload.File{w.file(file)}, opts))(t)
		defer d.Close()
		running := must(spec.Parse("", []byte(must(w.client().Spec(t.Context(), "shop"))(t))))(t)
		for _, r := range must(d.ReviewFirstContent(t.Context(), "shop", running))(t).KeepHarmful() {
			risks += r.String() + "\n"
		}
		return risks, warnings
	}
	w.write("conf", []byte("1"))
	writeMany("prices", "1")
	w.mustApply(shop)

	w.write("conf", []byte("2"))
	if risks, warnings := review(shop); risks+warnings != "" {
		t.Errorf("without a volume: %s%s", risks, warnings)
	}
	w.addVolume("shop/media", "n1")
	w.addVolume("shop/conf", "n1")
	writeMany("new", "1")
	w.write("media/empty/.gitkeep", nil)
	risks, warnings := review(shop)
	wantWords(t, risks, "the changes to ./conf,", "if the program writes", "`mounts: {/conf: ./conf}`", "volumes remove shop/conf")
	wantWords(t, risks, "does not get ./media/new/000, ", "91 more files")
	if warnings != "" || strings.Contains(risks, ".gitkeep") {
		t.Errorf("got %s%s", risks, warnings)
	}

	w.write("conf", []byte("1"))
	writeMany("prices", "2")
	risks, _ = review(strings.NewReplacer("id: web", "id: renamed", ": /media", ": /other", "{/media:", "{/other:").Replace(shop))
	wantWords(t, risks, "the changes to ./media/prices/000, ", "91 more files", "{/other/prices/000: ./media/prices/000}")
	if risks, _ := review(strings.Replace(shop, "volumes:", "mounts: {/media/prices: ./media/prices, /media/new: ./media/new}, volumes:", 1)); risks != "" {
		t.Errorf("the advice was followed: %s", risks)
	}
}

// Postponed content is in no revision, so a confirmation would not keep the next deploy from asking again.
func TestPostponedFirstContentIsARiskOnlyWhenItArrives(t *testing.T) {
	w := newImageWorld(t)
	bare := "name: shop\nchildren:\n  - {id: web, image: 'docker-archive:" + imageWithVersion(t, "1").Archive(t, "web:1") + "', volumes: {media: /media}}\n"
	w.mustApply(bare)
	w.addVolume("shop/media", "n1")
	w.write("media/logo.png", []byte("1"))
	review := func(moreKeys string) (risks risk.List, warnings string) {
		file := w.file(strings.Replace(bare, "volumes:", moreKeys+"first_content: {/media: ./media}, volumes:", 1))
		file.CanContentWait = func(string, string) bool { return true }
		opts := upload.Options{Warn: func(_, warning string) { warnings += warning + "\n" }}
		d := must(upload.Prepare(t.Context(), w.client(), []upload.File{file}, opts))(t)
		defer d.Close()
		running := must(spec.Parse("", []byte(must(w.client().Spec(t.Context(), "shop"))(t))))(t)
		risks = must(d.ReviewFirstContent(t.Context(), "shop", running))(t)
		return risks, warnings
	}
	const words = "does not get ./media/logo.png"
	if risks, warnings := review(""); len(risks) > 0 || strings.Count(warnings, words) != 1 {
		t.Errorf("without a restart: risks %v, warnings %q", risks, warnings)
	}
	if risks, warnings := review("env: {NEW: '1'}, "); len(risks.KeepHarmful()) != 1 || strings.Contains(warnings, words) {
		t.Errorf("with a restart: risks %v, warnings %q", risks, warnings)
	}
}

func TestOrderListsTheFirstContentOfOtherChildren(t *testing.T) {
	w := newWorld(t, 1)
	w.addVolume("t/media", "n1")
	folder := fmt.Sprintf("sha256:%064d", 1)
	common := "image: {name: 'example.com/web:1', digests: {amd64: '" + folder + "'}}, volumes: {media: {path: /media, shared: true}}"
	file := "edition: 2\nname: t\nchildren: [{id: a, " + common + "}, {id: b, " + common + ", first_content: {/media: {digest: '" + folder + "'}}}]\n"
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: new(must(spec.Parse("tree.yaml", []byte(file)))(t))})
	w.start("t/a", w.nodes[0], 42)
	w.nodes[0].machine.View(func(v fsm.View) {
		if _, o, _ := v.Order("t/a"); o.SharedUses == nil || len(o.SharedUses.List) != 1 || o.SharedUses.List[0].Content != folder {
			t.Errorf("the order has %+v", o.SharedUses)
		}
	})
}
