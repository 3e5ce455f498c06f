package treefile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/treeinfo/wellknown"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// FilesHelp describes the argument FILE in the help of a command.
const FilesHelp = "   FILE is a tree file, - for standard input, or a folder. In a folder, all files are used that end in\n" +
	"   .yaml, .yml or .json."

// treeFileExtensions identify the tree files in a folder.
var treeFileExtensions = []string{".yaml", ".yml", ".json"}

// FileFlag is another way to name files, as in kubectl and docker-compose.
func FileFlag(verb string) cli.Flag {
	return &cli.StringSliceFlag{Name: "file", Aliases: []string{"f"}, Usage: verb + " this `FILE` or folder; may be given several times"}
}

// FromArgs returns the files that the arguments and -f name. For delete, only -f names files.
func FromArgs(c *cli.Context) ([]string, error) {
	named := c.StringSlice("file")
	if strings.HasPrefix(c.Command.ArgsUsage, "FILE") {
		named = append(c.Args().Slice(), named...)
	}
	var files []string
	for _, name := range named {
		if st, err := os.Stat(name); name == "-" || err != nil || !st.IsDir() {
			files = append(files, name)
			continue
		}
		inside, err := listTreeFiles(name)
		if err != nil {
			return nil, err
		}
		files = append(files, inside...)
	}
	return files, nil
}

func listTreeFiles(dir string) (files []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("cannot read the folder %s: %w", dir, err)
	}
	for _, e := range entries {
		if !e.IsDir() && slices.Contains(treeFileExtensions, filepath.Ext(e.Name())) {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("cannot find a tree file in the folder %s: no file name ends in %s", dir, strings.Join(treeFileExtensions, ", "))
	}
	return files, nil
}

// ReadAll reads and validates all tree files, so that nothing is sent if one is invalid. It returns
// the name of each tree and its file.
func ReadAll(c *cli.Context) (names []string, read []upload.File, err error) {
	files, err := FromArgs(c)
	if err != nil {
		return nil, nil, err
	}
	var errs []error
	first := make(map[string]string) // the file of each tree
	for _, file := range files {
		tree, text, err := Read(c, file)
		if err == nil && first[tree.Name] != "" {
			err = fmt.Errorf("cannot use %s: the tree %s is also in %s", file, tree.Name, first[tree.Name])
		}
		if err != nil {
			errs = append(errs, err)
			continue
		}
		first[tree.Name] = file
		names, read = append(names, tree.Name), append(read, upload.File{Path: file, Text: text})
	}
	return names, read, errors.Join(errs...)
}

// ListTexts returns the contents of tree files.
func ListTexts(files []upload.File) (texts []string) {
	for _, file := range files {
		texts = append(texts, file.Text)
	}
	return texts
}

// ParseAll returns the trees of the files that are valid.
func ParseAll(texts []string) (trees []tree.Spec) {
	for _, text := range texts {
		if t, err := spec.Parse("tree", []byte(text)); err == nil {
			trees = append(trees, t)
		}
	}
	return trees
}

// Read reads and validates a tree file, and prints its warnings. text is the file's content.
func Read(c *cli.Context, file string) (tree tree.Spec, text string, err error) {
	data, err := fileio.Read(c, file, spec.MaxFile)
	if err != nil {
		return tree, "", err
	}
	tree, warning, err := spec.Examine(file, data)
	if err != nil && compose.IsFile(data) {
		err = fmt.Errorf("cannot use %s here: it is a Compose file; name it as the first FILE of apply, plan or validate, or convert it with `selfware-node import --flat FILE`", file)
	}
	if err != nil {
		return tree, string(data), err
	}
	if err := wellknown.CheckDatabasesRunOnce(tree); err != nil && c.Command.Name != "delete" {
		return tree, string(data), fmt.Errorf("%s: %w", file, err)
	}
	if warning != "" {
		warning = "warning: " + warning
	}
	startFirst := startFirstWarnings(tree, data, c.Command.Name == "plan")
	PrintWarnings(c, file, append(slices.Concat(programWarnings(tree), localDirWarnings(file, tree), shellVariableWarnings(tree), reservedVariableWarnings(tree), startFirst), warning))
	return tree, string(data), err
}
