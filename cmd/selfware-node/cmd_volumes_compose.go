package main

import (
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composecopy"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/importer"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

// importComposeVolumes is `volumes import TREE --compose FILE`. It makes all its checks before it copies anything.
func importComposeVolumes(c *cli.Context, cl *client.Client) error {
	treeName := c.Args().First()
	if c.NArg() > 1 || !tree.ValidID(treeName) {
		return usagef("with --compose, name only the tree, as in `selfware-node volumes import shop --compose compose.yaml`")
	}
	plan, err := readComposePlan(c, cl, treeName, c.String("compose"))
	if err != nil {
		return err
	}
	found, err := composecopy.Find(c.Context, plan)
	if err != nil {
		return fmt.Errorf("cannot copy the data of %s: %w", plan.Project, err)
	}
	existing, err := findExistingVolumes(c, cl, treeName, found.Origins)
	if err != nil {
		return err
	}
	if len(existing) > 0 && !c.Bool("replace") {
		return fmt.Errorf("nothing was copied, because the cluster already has %s; to replace that data, stop the tree and add --replace", shortList(existing))
	}
	for _, empty := range found.Empty {
		fmt.Fprintln(c.App.ErrWriter, show.Clean(fmt.Sprintf("Nothing to copy for %s/%s: %s.", treeName, empty.Volume, empty.Why)))
	}
	for i, origin := range found.Origins {
		name := treeName + "/" + origin.Volume
		fmt.Fprintln(c.App.ErrWriter, show.Clean(fmt.Sprintf("Copying %s to %s.", origin.Description, name)))
		if err := sendOrigin(c, cl, name, origin, slices.Contains(existing, name)); err != nil {
			return fmt.Errorf("cannot copy %s: %w\ncopied %d of %s; after you have fixed that, run the command again with --replace",
				origin.Description, explainError(c, err), i, textutil.Count(len(found.Origins), "volume", "volumes"))
		}
	}
	return nil
}

// readComposePlan returns where the data of a project's volumes is. It converts the project as apply does if the project has a
// file for the cluster, and otherwise as import does.
func readComposePlan(c *cli.Context, cl *client.Client, treeName, file string) (*composedata.Plan, error) {
	text, err := readFile(c, file, importer.MaxFile)
	if err != nil {
		return nil, err
	}
	result, err := importer.Import(file, text, importer.Options{Format: "compose", Name: treeName, Edition: tree.EditionServices})
	if err != nil {
		return nil, err
	}
	plan := result.Data
	if compose.FindClusterFile(plan.Dir) != "" {
		p, err := importer.ConvertProject(file, text, composedeploy.Options{
			Flags:          compose.Flags{ProjectName: treeName},
			NameInDocker:   plan.Project,
			FetchRunning:   func(name string) (tree.Spec, error) { return fetchRunningTree(c.Context, cl, name) },
			FetchIsProject: func(name string) (bool, error) { return fetchIsProject(c.Context, cl, name) },
		})
		if err != nil {
			return nil, err
		}
		plan = p.Data
	}
	if len(plan.Volumes) == 0 {
		return nil, fmt.Errorf("the services in %s have no volumes, so there is nothing to copy", file)
	}
	return plan, nil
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

func sendOrigin(c *cli.Context, cl *client.Client, name string, origin composecopy.Origin, replace bool) error {
	archive := origin.Open(c.Context)
	err := sendArchive(c, cl, name, archive, replace)
	if readErr := archive.Close(); readErr != nil { // the cluster only knows that the archive broke off
		return readErr
	}
	return err
}
