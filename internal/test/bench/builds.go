package bench

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// This file generates the folders that the rows about files ship. They are the same in every run.

const megabyte = 1_000_000

// The contents of the folders at full size.
const (
	smallFiles       = 4000
	smallFilesPerDir = 20
	smallFileBytes   = 10_000 // on average
	largeFiles       = 4
	largeFileBytes   = 15 * megabyte
)

// build is a folder that stands for the result of building a program.
type build struct {
	dir  string
	size int64
	// textFiles are the paths of the files that have lines.
	textFiles []string
	// archive is the file to which the build is written as an image. It is "" unless makeImage was called.
	archive string

	random *rand.Rand
	noise  *rand.ChaCha8
	// words has the vocabulary of the text, and frequency picks its first words most often.
	words     []string
	frequency *rand.Zipf
}

func newBuild(dir string) *build {
	b := &build{dir: dir, random: rand.New(rand.NewPCG(1, 1)), noise: rand.NewChaCha8([32]byte{})}
	for range 4096 {
		word := make([]byte, 2+b.random.IntN(9))
		for i := range word {
			word[i] = byte('a' + b.random.IntN(26))
		}
		b.words = append(b.words, string(word))
	}
	b.frequency = rand.NewZipf(b.random, 1.3, 2, uint64(len(b.words)-1))
	return b
}

// writeMixedBuild writes 100 MB: thousands of small text files, and a few large files that do not compress.
func (l *lab) writeMixedBuild(dir string) (*build, error) {
	b := newBuild(dir)
	for i := range l.scaleSize(smallFiles, 1) {
		name := filepath.Join("lib", b.words[i/smallFilesPerDir], fmt.Sprintf("%s%d.txt", b.words[i], i%smallFilesPerDir))
		if err := b.addText(name, 100+b.random.IntN(2*smallFileBytes-200)); err != nil {
			return nil, err
		}
	}
	return b, b.addNoise("assets", largeFiles, l.scaleSize(largeFileBytes, 1))
}

// writeManyFiles writes small text files into many folders.
func writeManyFiles(dir string, count int) (*build, error) {
	b := newBuild(dir)
	for i := range count {
		name := fmt.Sprintf("lib/package%d/%s%d.txt", i/manyFilesPerDir, b.words[i%len(b.words)], i%manyFilesPerDir)
		if err := b.addText(name, 100+b.random.IntN(2*manyFileBytes-200)); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// describe returns the size of the folder, such as "100 MB".
func (b *build) describe() string { return fmt.Sprintf("%.0f MB", float64(b.size)/megabyte) }

func (b *build) addFile(name string, mode os.FileMode, content io.Reader) error {
	path := filepath.Join(b.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	defer f.Close()
	written, err := io.Copy(f, content)
	if err != nil {
		return err
	}
	b.size += written
	return f.Close()
}

// addText adds a file with indented lines of words.
func (b *build) addText(name string, size int) error {
	var text bytes.Buffer
	for text.Len() < size {
		text.WriteString(strings.Repeat("\t", b.random.IntN(4)))
		for range 1 + b.random.IntN(10) {
			text.WriteString(b.words[b.frequency.Uint64()])
			text.WriteByte(' ')
		}
		text.WriteByte('\n')
	}
	text.Truncate(size)
	b.textFiles = append(b.textFiles, filepath.Join(b.dir, name))
	return b.addFile(name, 0o644, &text)
}

// addNoise adds files of random bytes to a subfolder.
func (b *build) addNoise(subfolder string, count, size int) error {
	for i := range count {
		if err := b.addFile(fmt.Sprintf("%s/%d.bin", subfolder, i), 0o644, io.LimitReader(b.noise, int64(size))); err != nil {
			return err
		}
	}
	return nil
}

// addProgram adds a copy of a program.
func (b *build) addProgram(name, program string) error {
	f, err := os.Open(program)
	if err != nil {
		return err
	}
	defer f.Close()
	return b.addFile(name, 0o755, f)
}

// changeOneLine makes a line in the middle of one text file longer, so the rest of that file shifts.
func (b *build) changeOneLine() error {
	path := b.textFiles[b.random.IntN(len(b.textFiles))]
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return os.WriteFile(path, slices.Insert(text, len(text)/2, []byte(" changed ")...), 0o644)
}
