package importer

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/test/reach"
)

// keyCase is a documented key of a format. A file in testdata/keys has three kinds of lines:
//
//	in TEXT            the file in which the following lines take the place of @
//	SETTING => YAML    a setting that is carried over
//	KEY KEY …          keys that are named in a comment
type keyCase struct{ format, frame, setting, yaml, named string }

func (c keyCase) with(setting string) string {
	return strings.ReplaceAll(strings.Replace(c.frame, "@", setting, 1), `\n`, "\n")
}

func (c keyCase) isYAML() bool { return c.format == "compose" || c.format == "pm2" }

func keyCases(t testing.TB) (cases []keyCase) {
	files, err := os.ReadDir("testdata/keys")
	must(t, err)
	for _, file := range files {
		data, err := os.ReadFile(filepath.Join("testdata/keys", file.Name()))
		must(t, err)
		c, value := keyCase{format: file.Name()}, "=7"
		if c.isYAML() {
			value = ": 7"
		}
		for line := range strings.SplitSeq(string(data), "\n") {
			if frame, ok := strings.CutPrefix(line, "in "); ok {
				c.frame = frame
			} else if setting, yaml, ok := strings.Cut(line, " => "); ok {
				cases = append(cases, keyCase{c.format, c.frame, setting, yaml, ""})
			} else if !isBlankOrComment(line, "#") {
				for key := range strings.FieldsSeq(line) {
					cases = append(cases, keyCase{c.format, c.frame, key + value, "", key})
				}
			}
		}
	}
	return cases
}

func TestEveryKeyIsCarriedOverOrNamed(t *testing.T) {
	has := func(text string, c keyCase) bool {
		if c.named != "" {
			return matchesRegexp(`#.*[ .]`+c.named+`(=7| \(line|: 7)`, text) && !strings.Contains(text, unknownKey)
		}
		return strings.Contains(strings.Join(strings.Fields(cachedRegexp(`#.*`).ReplaceAllString(text, "")), " "), c.yaml)
	}
	cases := keyCases(t)
	for _, c := range cases {
		with, _ := imported(t, "-", c.with(c.setting), Options{Format: c.format})
		without, _ := imported(t, "-", c.with(""), Options{Format: c.format})
		if !has(with, c) || has(without, c) {
			t.Errorf("%s: %s does not bring %q:\n%s", c.format, c.setting, c.yaml+c.named, with)
		}
	}
	t.Logf("%d cases", len(cases))
}

// checkResult fails if the importer has made something invalid, or something that is not plain text.
func checkResult(t interface{ Fatalf(string, ...any) }, format, text string) (isImported bool) {
	result, err := Import("-", []byte(text), Options{Format: format})
	lines := strings.ReplaceAll(result.Text, "\n", "")
	if err != nil && strings.Contains(err.Error(), "input: the result:") || textutil.BlankUnprintable(lines) != lines {
		t.Fatalf("%s\ngives %v\n%s", text, err, result.Text)
	}
	return err == nil
}

func TestAnyMixOfKeysAndValuesIsValid(t *testing.T) {
	cases, byFrame := keyCases(t), make(map[string][]keyCase)
	for _, c := range cases {
		if c.yaml != "" {
			byFrame[c.frame] = append(byFrame[c.frame], c)
		}
	}
	frames := slices.Sorted(maps.Keys(byFrame))
	odd := rapid.SampledFrom([]string{"", "0", "-1", "9999", "999999999999", "1us", `""`, "[]", "[[x]]", "{a: {b: c}}", "null", "-", `"\e\u2028#"`})
	imported := reach.NewCounter(t, "imported files")
	reach.Check(t, func(t *rapid.T) {
		some := rapid.SliceOfN(rapid.SampledFrom(byFrame[rapid.SampledFrom(frames).Draw(t, "frame")]), 1, 20).Draw(t, "keys")
		var settings []string
		for _, c := range some {
			if rapid.Bool().Draw(t, "odd") {
				c.setting = cachedRegexp(`^\w+(=|: )`).FindString(c.setting) + odd.Draw(t, "value")
			}
			settings = append(settings, c.setting)
		}
		separator := "\n"
		if some[0].isYAML() {
			separator = ", "
		}
		imported.CountIf(checkResult(t, some[0].format, some[0].with(strings.Join(settings, separator))))
	}, imported)
}

func FuzzImport(f *testing.F) {
	for _, c := range keyCases(f) {
		if c.yaml != "" {
			f.Add(c.format, c.with(c.setting))
		}
	}
	f.Fuzz(func(t *testing.T, format, text string) { checkResult(t, format, text) })
}
