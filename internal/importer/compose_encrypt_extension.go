package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/spec"
)

// This file encrypts the words of the commands in x-selfware that come from .env or the environment.

var (
	// commandKeys have one command, or a map with a command in exec.
	commandKeys = strings.Fields("run entrypoint probe readiness liveness")
	// hookKeys may also have a list of commands, or a map with a command in run.
	hookKeys = strings.Fields("before_start after_start before_stop after_stop reload")
)

// commandWords collects the words of the commands under one key.
type commandWords struct {
	all       []string
	outside   []*spec.Value // the words to encrypt
	hasImage  bool          // without an image, the name of a program cannot be encrypted
	isInvalid bool
}

func (s *composeService) encryptExtensionCommands() {
	for _, v := range s.extension().Items {
		isHook := slices.Contains(hookKeys, v.Key)
		mayBeSignal := v.Key == "reload" && len(v.Items) == 0 && !strings.Contains(v.Text, " ")
		if !isHook && !slices.Contains(commandKeys, v.Key) || !v.HasOutsideText() || mayBeSignal {
			continue
		}
		words := commandWords{hasImage: s.c.hasImage()}
		converted := words.splitCommands(v, isHook)
		where := fmt.Sprintf("%s: %s (%s)", s.Name, v.Key, formatPosition(v.File, v.Line))
		switch {
		case words.isInvalid:
			s.p.flat.addError(`%s: cannot split the command into words; write it as a list, such as [sh, -c, "…"]`, where)
		case len(words.outside) == 0:
		case s.c.valueOf("expand") == "ports":
			s.p.flat.Warnings = append(s.p.flat.Warnings, where+": its variables are not stored encrypted; remove `expand: ports` to encrypt them")
		case slices.Equal(words.all, s.listRunningWords(v.Key)):
			s.p.flat.Warnings = append(s.p.flat.Warnings, where+": its variables stay unencrypted, so that the service need not restart; "+
				"change their values or the command to encrypt them")
		default:
			for _, word := range words.outside {
				word.Text = s.encryptAroundReferences(word.Text, v)
			}
			s.c.setKey(v.Key, formatFlow(converted), settingOf(v))
		}
	}
}

// splitCommands returns v with each command as a list of words. It reads the forms of a command as package spec does.
func (w *commandWords) splitCommands(v *compose.Value, isHook bool) *spec.Value {
	converted := toSpecValue(v)
	isNested := func(item *compose.Value) bool { return item.IsList || item.IsMap }
	switch {
	case v.IsNull:
	case v.IsMap:
		for i, item := range v.Items {
			if item.Key == "run" || item.Key == "exec" {
				converted.Items[i] = w.splitCommands(item, false)
			}
		}
	case isHook && len(v.Items) > 0 && (strings.Contains(v.Items[0].Text, " ") || slices.ContainsFunc(v.Items, isNested)):
		for i, item := range v.Items {
			converted.Items[i] = w.splitCommands(item, false)
		}
	case isHook: // in a list of commands, a program with a space in its name is not taken for a whole command
		return &spec.Value{IsList: true, Items: []*spec.Value{w.splitCommands(v, false)}}
	case v.IsList:
		for i, item := range v.Items {
			w.add(converted.Items[i], i, item.Template != "")
		}
	default:
		words, written := splitTreeCommand(v.Text), splitTreeCommand(strings.ReplaceAll(v.Template, "$$", "$"))
		w.isInvalid = w.isInvalid || words == nil
		converted.IsList = true
		for i, word := range words {
			converted.Items = append(converted.Items, &spec.Value{Text: word})
			w.add(converted.Items[i], i, v.Template != "" && !slices.Contains(written, word))
		}
	}
	return converted
}

func (w *commandWords) add(word *spec.Value, position int, isOutside bool) {
	w.all = append(w.all, word.Text)
	if isOutside && word.Text != "" && (position > 0 || w.hasImage) {
		w.outside = append(w.outside, word)
	}
}

// splitTreeCommand splits a command as a tree file does. It returns nil if the command is not valid.
func splitTreeCommand(text string) []string {
	parsed, err := spec.Parse("", []byte("name: t\nchildren: [{id: c, run: "+yamlQuote(text)+"}]"))
	if err != nil {
		return nil
	}
	return parsed.Children[0].Program.Argv
}

// listRunningWords returns the words that the running service has under a key. Version 0.5 did not encrypt them.
func (s *composeService) listRunningWords(key string) (words []string) {
	if running := composedeploy.ProgramsByService(s.p.flat.Running)[s.c.id]; running != nil {
		expand.Rewrite(*running, func(found string, at expand.Place, text string) string {
			if found == key && at != expand.Address {
				words = append(words, text)
			}
			return text
		})
	}
	return words
}

// encryptAroundReferences moves a word into encrypted variables. Each $(NAME) and $$( stays in the word, because nothing
// is expanded in an encrypted value.
func (s *composeService) encryptAroundReferences(word string, from *compose.Value) (result string) {
	pattern := cachedRegexp(`\$\$\(|\$\([A-Za-z_]\w*\)`)
	references := append(pattern.FindAllString(word, -1), "")
	for i, text := range pattern.Split(word, -1) {
		if text != "" {
			s.outside.arguments++
			name := fmt.Sprint(argumentPrefix, s.outside.arguments)
			s.c.setKey("env."+name, formatEncrypted(text), settingOf(from))
			result += "$(" + name + ")"
		}
		result += references[i]
	}
	return result
}
