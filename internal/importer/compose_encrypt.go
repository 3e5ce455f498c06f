package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/risk"
)

// This file marks the values that come from .env, an env_file or the environment, so that the cluster encrypts them.

// argumentPrefix begins the names of the variables that hold words of commands.
const argumentPrefix = risk.ComposeArgumentPrefix

// outsideValues has the values of a service that are not written in the Compose files.
type outsideValues struct {
	variables map[string]string
	arguments int // the number of variables that hold words of commands
}

func (o *outsideValues) setVariable(name, value string) {
	if o.variables == nil {
		o.variables = make(map[string]string)
	}
	o.variables[name] = value
}

// mentions reports whether any of the values contains a text.
func (o *outsideValues) mentions(text string) bool {
	for _, value := range o.variables {
		if strings.Contains(value, text) {
			return true
		}
	}
	return false
}

// encryptWords returns the words of the command from, with a reference to a variable in place of each word that the
// Compose file does not have. A service without an image keeps its words, because its $(NAME) is not expanded (keepTextLiteral).
func (s *composeService) encryptWords(words []string, from *compose.Value) []string {
	if !s.c.hasImage() || !from.HasOutsideText() {
		return words
	}
	written := make(map[string]bool)
	for v := range from.All() {
		written[cmp.Or(v.Template, v.Text)] = true
		for word := range strings.FieldsSeq(v.Template) {
			written[word] = true
		}
	}
	return mapStrings(words, func(word string) string {
		if word == "" || written[word] {
			return word
		}
		s.outside.arguments++
		name := fmt.Sprint(argumentPrefix, s.outside.arguments)
		s.c.setEnv(name, word, settingOf(from))
		s.outside.setVariable(name, word)
		return "$(" + name + ")"
	})
}

// writeEncryptedValues asks for the encryption of the child's variables whose values come from outside.
func (s *composeService) writeEncryptedValues() {
	for _, e := range s.c.findOrAddKey("env").below {
		if value := s.outside.variables[e.key]; value != "" && e.value != "" {
			e.value = formatEncrypted(value)
		}
	}
}

func formatEncrypted(value string) string { return "{encrypt: " + yamlQuote(value) + "}" }

// newOutsideTextRemover returns a replacer for messages that name settings of the service. It removes the values that
// come from outside, because the messages of apply often end up in the log of a CI job.
func (s *composeService) newOutsideTextRemover() *strings.Replacer {
	var pairs []string
	for _, from := range slices.Concat(s.settings, s.hookSettings) {
		if from.hasOutsideText {
			private := *from
			private.isPrivate = true
			pairs = append(pairs, from.String(), private.String())
		}
	}
	return strings.NewReplacer(pairs...)
}

// hideOutsideText keeps the value of a setting out of messages if it has text that is encrypted. from may be nil.
func (s *composeService) hideOutsideText(from *setting) {
	if from != nil {
		key, _, _ := strings.Cut(from.Key, ".")
		from.isPrivate = from.isPrivate || s.Settings.Get(key).HasOutsideText()
	}
}
