package logs

import "bytes"

// This file reads the priority that a program puts before a line, such as "<3>" for an error. See sd-daemon(3).

// lineState says whether a text begins in the middle of a line, and which priority that line has.
type lineState struct {
	continued bool
	priority  int
}

// cutPriority returns the priority of the first line of text, and the text without the prefix that sets it.
func (l lineState) cutPriority(text []byte) (priority int, rest []byte) {
	switch {
	case l.continued:
		return l.priority, text
	case len(text) >= 3 && text[0] == '<' && '0' <= text[1] && text[1] <= '7' && text[2] == '>':
		return int(text[1] - '0'), text[3:]
	}
	return priorityInfo, text
}

// stateAfter returns the state at the end of text.
func (l lineState) stateAfter(text []byte) lineState {
	if end := bytes.LastIndexByte(text, '\n'); end >= 0 {
		l, text = lineState{}, text[end+1:]
	}
	if len(text) == 0 {
		return l
	}
	priority, _ := l.cutPriority(text)
	return lineState{continued: true, priority: priority}
}
