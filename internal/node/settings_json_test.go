package node

import (
	"strings"
	"testing"
)

const validSettings = "{\n\"format\": 1, \"name\": \"n1\", \"bind\": \"127.0.0.1\", \"port\": 7400,\n"

func readSettingsText(text string) (Settings, error) {
	file, err := newSettingsFile("node.json", []byte(text))
	if err != nil {
		return Settings{}, err
	}
	if _, err := file.readFormat(); err != nil {
		return Settings{}, err
	}
	return file.decode()
}

func TestSettingsErrorsHaveLineAndCause(t *testing.T) {
	for text, want := range map[string]string{
		"":                                       "1:1: the file is empty",
		"\xff\xfe{\x00}\x00":                     `1:1: the key "format" is missing`,
		"{\x00}\x00":                             " line 1 has a zero byte",
		"[]":                                     "1:1: the file must be an object",
		"{}":                                     `1:1: the key "format" is missing`,
		`{"format": "1"}`:                        "1:14: format must be a whole number",
		validSettings + `"labels": {"a": "b",}}`: "3:20: a comma is not allowed before }",
		validSettings + "\"cpu\": 1,\r\n}":       "3:9: a comma is not allowed before }",
		validSettings + "\"cpu\": 1\n\"memory\": 1}": "3:9: a comma is missing",
		validSettings + `"cpu" 1}`:                   "3:7: a colon is missing",
		validSettings + "// note\n}":                 "3:1: comments are not allowed",
		validSettings + `“cpu”: 1}`:                  "3:1: '“' is not expected here",
		validSettings + `"memory": 4G}`:              "3:12: 'G' is not expected here",
		validSettings + `"cpu": 1.5}`:                "3:10: cpu must be a whole number",
		validSettings + `"labels": {"ssd": true}}`:   "3:22: each value in labels must be a text",
		validSettings + `"seeds": "a"}`:              "3:12: seeds must be a list",
		validSettings + `"store": "C:\data"}`:        "3:14: this escape is not valid",
		validSettings + "\"store\": \"/a\n}":         "3:13: this text has no closing quote",
		validSettings + "\"cpu\": 1\n":               "3:9: the file ends too early",
		validSettings + `"cpu": 1}}`:                 "3:10: there is more text",
		validSettings + `"cpu": 1, "lables": {}}`:    `3:11: unknown key "lables"`,
		validSettings + `"store": "data"}`:           `3:1: cannot use the store "data"`,
	} {
		if _, err := readSettingsText(text); err == nil || !strings.HasPrefix(err.Error(), "node.json:"+want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestSettingsFromWindows(t *testing.T) {
	text := "\ufeff" + strings.ReplaceAll(validSettings, "\n", "\r\n") + `"CPU": 500}`
	if s, err := readSettingsText(text); err != nil || s.CPU != 500 {
		t.Errorf("got %+v, %v", s, err)
	}
}
