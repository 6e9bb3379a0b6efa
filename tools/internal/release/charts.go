package release

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	crdChart      = "workpull-crds"
	operatorChart = "workpull"
)

// namedImages are the images that the chart and install.yaml name. The operator derives the relay's image from workpull.
var namedImages = []string{"operator", "workpull"}

// writeChart packages a chart with the release's version and images. The archive has the same files as that of
// `helm package`. Writing it here saves users without Helm the minutes that Helm takes to build.
func (b builder) writeChart(chart string) error {
	files, err := readChart(os.DirFS(filepath.Join(b.Root, "charts", chart)))
	if err != nil {
		return err
	}
	version := strings.TrimPrefix(b.Version, "v")
	edits := []edit{
		{"Chart.yaml", `version: .*`, "version: " + version},
		{"Chart.yaml", `appVersion: .*`, "appVersion: " + b.Version},
	}
	if chart == operatorChart {
		for _, name := range namedImages {
			host, repository := splitRegistry(b.prefix() + "/" + name)
			edits = append(edits, edit{
				"values.yaml", `  registry: ""\n((?: *#.*\n)*)  repository: ` + defaultPrefix + "/" + name,
				fmt.Sprintf("  registry: %q\n${1}  repository: %s", host, repository),
			})
		}
	}
	for _, e := range edits {
		if err := e.apply(files); err != nil {
			return err
		}
	}
	for i := range files {
		files[i].name = path.Join(chart, files[i].name)
	}
	return b.writeTarball(b.chartFile(chart), files)
}

// edit replaces whole lines of a file. Unlike decoding and encoding YAML, it keeps the comments.
type edit struct{ file, pattern, replacement string }

func (e edit) apply(files []member) error {
	lines := regexp.MustCompile(`(?m)^` + e.pattern + `$`)
	i := slices.IndexFunc(files, func(m member) bool { return m.name == e.file })
	if i < 0 || len(lines.FindAll(files[i].data, -1)) != 1 {
		return fmt.Errorf("%s must match %q exactly once", e.file, e.pattern)
	}
	files[i].data = lines.ReplaceAll(files[i].data, []byte(e.replacement))
	return nil
}

// readChart returns a chart's files in lexical order, except for those whose names match a line of .helmignore.
func readChart(chart fs.FS) ([]member, error) {
	ignore, err := fs.ReadFile(chart, ".helmignore")
	if err != nil {
		return nil, err
	}
	patterns := strings.Split(string(ignore), "\n")
	var files []member
	err = fs.WalkDir(chart, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		for _, pattern := range patterns {
			if ignored, err := path.Match(pattern, entry.Name()); ignored || err != nil {
				return err
			}
		}
		// Helm ignores hidden templates, such as an editor's swap files.
		if strings.HasPrefix(name, "templates/.") {
			return nil
		}
		data, err := fs.ReadFile(chart, name)
		files = append(files, member{name, 0o644, data})
		return err
	})
	return files, err
}
