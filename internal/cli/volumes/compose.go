package volumes

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composecopy"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/importer"
	"github.com/selfware/selfware/tree"
)

// importComposeVolumes is `volumes import TREE --compose FILE`. It makes all its checks before it copies anything.
func importComposeVolumes(c *cli.Context, cl *client.Client) error {
	treeName, volumeName, namesVolume := strings.Cut(c.Args().First(), "/")
	if c.NArg() > 1 || !tree.ValidID(treeName) {
		return exit.Usagef("with --compose, name only the tree or one volume, as in `selfware-node volumes import shop --compose compose.yaml`")
	}
	file := c.String("compose")
	plan, err := readComposePlan(c, cl, treeName, file)
	if err != nil {
		return err
	}
	volumes := slices.DeleteFunc(slices.Clone(plan.Volumes), func(v *composedata.Volume) bool { return namesVolume && v.Name != volumeName })
	if len(volumes) == 0 && namesVolume {
		return fmt.Errorf("the services in %s have no volume %q, so there is nothing to copy", file, volumeName)
	}
	found, err := composecopy.Find(c.Context, plan, volumes)
	if err != nil {
		return fmt.Errorf("cannot copy the data of %s: %w", treeName, err)
	}
	if len(volumes) == 0 {
		return fmt.Errorf("the services in %s have no volumes, so there is nothing to copy", file)
	}
	existing, err := findExistingVolumes(c, cl, treeName, found.Origins)
	if err != nil {
		return err
	}
	if len(existing) > 0 && !c.Bool("replace") {
		return fmt.Errorf("nothing was copied, because the cluster already has %s; to replace that data, stop the tree and add --replace; "+
			"to copy another volume, name it, as in %s/VOLUME", console.ShortList(existing), treeName)
	}
	for _, empty := range found.Empty {
		fmt.Fprintln(c.App.ErrWriter, show.Clean(fmt.Sprintf("Nothing to copy for %s/%s: %s.", treeName, empty.Volume, empty.Why)))
	}
	for i, origin := range found.Origins {
		name := treeName + "/" + origin.Volume
		fmt.Fprintln(c.App.ErrWriter, show.Clean(fmt.Sprintf("Copying %s to %s.", origin.Description, name)))
		o := client.ImportOptions{Node: c.String("node"), Replace: slices.Contains(existing, name)}
		if o.Node == "" && !o.Replace {
			all, _ := cl.Volumes(c.Context) // the import reports a cluster that does not answer
			o.Node = findNodeOfService(all, plan, treeName, origin.Volume)
		}
		if err := sendOrigin(c, cl, name, origin, o); err != nil {
			return fmt.Errorf("cannot copy %s: %w\ncopied %d of %s; after you have fixed that, run the command again with --replace",
				origin.Description, connect.ExplainError(c, err), i, textutil.Count(len(found.Origins), "volume", "volumes"))
		}
	}
	return nil
}

// readComposePlan returns where the data of a project's volumes is. It converts the project as apply does if --flat is given or
// the project has a file for the cluster, and otherwise as import does.
func readComposePlan(c *cli.Context, cl *client.Client, treeName, file string) (*composedata.Plan, error) {
	text, err := fileio.Read(c, file, importer.MaxFile)
	if err != nil {
		return nil, err
	}
	if !c.Bool("flat") && compose.FindClusterFile(filepath.Dir(file)) == "" {
		if err := flags.Refuse(c, "needs --flat", "merge", "env-file", "profile"); err != nil {
			return nil, err
		}
		result, err := importer.Import(file, text, importer.Options{Format: "compose", Name: treeName})
		return result.Data, err
	}
	in, err := treefile.NewComposeInput(c, file, text, c.StringSlice("merge"))
	if err != nil {
		return nil, err
	}
	in.Flags.ProjectName = treeName
	p, err := importer.ConvertProject(file, text, composedeploy.Options{
		Flags:          in.Flags,
		FetchRunning:   func(name string) (tree.Spec, error) { return treefile.FetchRunning(c.Context, cl, name) },
		FetchIsProject: func(name string) (bool, error) { return treefile.FetchIsProject(c.Context, cl, name) },
	})
	if err != nil {
		return nil, err
	}
	return p.Data, nil
}

// findExistingVolumes returns the names of those volumes of origins that the cluster has.
func findExistingVolumes(c *cli.Context, cl *client.Client, treeName string, origins []composecopy.Origin) (names []string, err error) {
	all, err := cl.Volumes(c.Context)
	for _, origin := range origins {
		name := treeName + "/" + origin.Volume
		if slices.ContainsFunc(all, func(v apitype.Volume) bool { return v.Name == name }) {
			names = append(names, name)
		}
	}
	return names, err
}

// findNodeOfService returns the node that has another volume of a service which mounts the volume name, or "". The volumes of a
// service must be on one node, and the cluster does not know the new volume's services yet.
func findNodeOfService(all []apitype.Volume, plan *composedata.Plan, treeName, name string) string {
	for _, v := range all {
		isThis := func(m composedata.Mount) bool { return m.Volume != nil && m.Volume.Name == name }
		isOther := func(m composedata.Mount) bool { return m.Volume != nil && treeName+"/"+m.Volume.Name == v.Name }
		for _, mounts := range plan.Mounts {
			if v.Status != apitype.VolumeUnavailable && slices.ContainsFunc(mounts, isThis) && slices.ContainsFunc(mounts, isOther) {
				return v.Node
			}
		}
	}
	return ""
}

func sendOrigin(c *cli.Context, cl *client.Client, name string, origin composecopy.Origin, o client.ImportOptions) error {
	archive := origin.Open(c.Context)
	err := sendArchive(c, cl, name, archive, o)
	if readErr := archive.Close(); readErr != nil { // the cluster only knows that the archive broke off
		return readErr
	}
	return err
}
