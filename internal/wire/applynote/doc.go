// Package applynote defines the notes of a plan or an apply. An answer has each note twice: as text for people, and as a [Note]
// with a code. A client that omits or adapts a note chooses it by its code.
package applynote
