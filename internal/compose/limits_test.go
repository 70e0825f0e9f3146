package compose

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const oneService = "services:\n  cache:\n    image: redis\n"

// tree has the content of files by their names.
type tree map[string]string

// numbered repeats a text, with the number of the repetition for # and the next number for @.
func numbered(count int, text string) string {
	var all strings.Builder
	for i := range count {
		all.WriteString(strings.ReplaceAll(strings.ReplaceAll(text, "#", strconv.Itoa(i)), "@", strconv.Itoa(i+1)))
	}
	return all.String()
}

// includeChain returns a project in which each file includes the next one several times.
func includeChain(levels, times int) tree {
	files := tree{"compose.yaml": "include: [0.yaml]", fmt.Sprint(levels, ".yaml"): oneService}
	for i := range levels {
		files[fmt.Sprint(i, ".yaml")] = "include:\n" + strings.Repeat(fmt.Sprintf("- %d.yaml\n", i+1), times)
	}
	return files
}

func expectRefusal(t *testing.T, files tree, wanted ...string) error {
	t.Helper()
	inRepository(t, files)
	_, err := new(Snapshot).Load(Options{Files: []string{"compose.yaml"}})
	for _, want := range wanted {
		if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Fatalf("got %.500v, want a refusal with %q", err, want)
		}
	}
	return err
}

// expectEachRefusal puts each bad text in the file of each project that says "bad", and expects an error with the file and the problem.
func expectEachRefusal(t *testing.T, projects map[string]tree, problems map[string]string) {
	for route, files := range projects {
		for name, content := range files {
			if content != "bad" {
				continue
			}
			for want, text := range problems {
				t.Run(route+"/"+want, func(t *testing.T) {
					files[name] = text
					_ = expectRefusal(t, files, name, want)
				})
			}
		}
	}
}

func TestEveryComposeFileIsChecked(t *testing.T) {
	testtier.Slow(t)
	t.Setenv("LARGE", strings.Repeat("a", 30_000))
	expectEachRefusal(t, map[string]tree{
		"first":           {"compose.yaml": "bad"},
		"override":        {"compose.yaml": oneService, "compose.override.yaml": "bad"},
		"included":        {"compose.yaml": "include: [sub/a.yaml]", "sub/a.yaml": "include: [b.yaml]", "sub/b.yaml": "bad"},
		"second document": {"compose.yaml": oneService + "---\ninclude: [{path: '${NO_SUCH:-b}.yaml'}]", "b.yaml": "bad"},
		"extended": {
			"compose.yaml": "services: {a: {extends: {file: sub/a.yaml, service: a}}}",
			"sub/a.yaml":   "services: {a: {extends: {file: b.yaml, service: cache}}}",
			"sub/b.yaml":   "bad",
		},
	}, map[string]string{
		"the limit is 4 MB":                   strings.Repeat("#", inputfile.MaxSize+1),
		"3001 levels deep, but the limit":     oneService + "x-a: " + strings.Repeat("{a: ", 3000) + "1" + strings.Repeat("}", 3000),
		"65 levels deep, but the limit is 64": "x-0: &a0 1\n" + numbered(64, "x-@: &a@ [*a#]\n"),
		"with its aliases expanded":           "x-0: &a0 1\n" + numbered(30, "x-@: &a@ [*a#, *a#]\n"),
		"the limit of 16 MB":                  "x-a: " + strings.Repeat("$LARGE", 600),
		"variables, but the limit is 256":     "x-a: " + strings.Repeat("${A:-", 257) + strings.Repeat("}", 257),
		":3: the line is indented with a tab": strings.Replace(oneService, "    image", "\timage", 1),
		":3: the line has a no-break space":   strings.Replace(oneService, "image: ", "image:\u00a0", 1),
	})
}

func TestEveryEnvFileIsChecked(t *testing.T) {
	expectEachRefusal(t, map[string]tree{
		"project":           {"compose.yaml": oneService, ".env": "bad"},
		"service":           {"compose.yaml": oneService + "    env_file: a.env", "a.env": "bad"},
		"beside an include": {"compose.yaml": "include: [sub/a.yaml]", "sub/a.yaml": oneService, "sub/.env": "bad"},
		"of an include":     {"compose.yaml": "include: [{path: a.yaml, env_file: a.env}]", "a.yaml": oneService, "a.env": "bad"},
		"project directory": {"compose.yaml": "include: [{path: a.yaml, project_directory: sub}]", "a.yaml": oneService, "sub/.env": "bad"},
		"nested include": {
			"compose.yaml": "include: [sub/a.yaml]", "sub/a.yaml": "include: [{path: b.yaml, env_file: b.env}]",
			"sub/b.yaml": oneService, "sub/b.env": "bad",
		},
	}, map[string]string{
		"the limit of 4 MB":               strings.Repeat("#", inputfile.MaxSize+1),
		"the limit of 16 MB":              "V0=aaaaaaaaaa\n" + numbered(9, "V@="+strings.Repeat("${V#}", 10)+"\n"),
		"variables, but the limit is 256": "A=" + strings.Repeat("${B:-b}", 257),
		"UTF-16":                          "\xff\xfeA\x00=\x001\x00",
	})
}

func TestAProjectCannotMultiplyItsFiles(t *testing.T) {
	testtier.Slow(t)
	megabyte := strings.Repeat("a", 1<<20)
	tooLarge := strings.Repeat(megabyte, 5)
	const bytes, values = " expands the Compose project beyond the limit of 16 MB", " expands the Compose project beyond the limit of 200,000 values"
	for name, c := range map[string]struct {
		files tree
		want  string
	}{
		"fan-out":   {includeChain(10, 10), ".yaml expands the Compose project beyond the limit of 1,000 Compose files"},
		"chain":     {includeChain(20, 1), "16.yaml is included beyond the limit of 16 levels"},
		"cycle":     {tree{"compose.yaml": "include: [{path: [a.yaml, compose.yaml]}]", "a.yaml": oneService}, "compose.yaml, which forms a cycle"},
		"values":    {tree{"compose.yaml": "x-a: [" + strings.Repeat("1,", maxValues) + "]"}, "compose.yaml" + values},
		"documents": {tree{"compose.yaml": numbered(900, "---\nx-#: 1\n")}, "compose.yaml" + values},
		"extends":   {tree{"compose.yaml": "services:\n  s0: {image: a}\n" + numbered(900, "  s@: {extends: s#}\n")}, "compose.yaml" + values},
		"ports":     {tree{"compose.yaml": oneService + "    ports:\n" + numbered(99, "    - @-60000\n")}, "compose.yaml" + values},
		"env file":  {tree{"compose.yaml": "services:\n" + numbered(20, "  s#: {image: a, env_file: a.env}\n"), "a.env": "A=" + megabyte}, "a.env" + bytes},
		"replicas":  {tree{"compose.yaml": "services: {a: {image: a, scale: 99, environment: [A]}}", ".env": "A=" + megabyte}, "compose.yaml" + bytes},
		"configs": {
			tree{"compose.yaml": "services: {a: {image: a, scale: 99, configs: [c]}}\nconfigs: {c: {environment: A}}", ".env": "A=" + megabyte},
			"compose.yaml" + bytes,
		},
		"containers":   {tree{"compose.yaml": "services:\n" + numbered(11, "  s#: {image: a, scale: 100}\n")}, "the limit of 1,000 containers"},
		"secrets":      {tree{"compose.yaml": oneService + "    env_file: a.env", "a.env": numbered(2001, "TOKEN_#=value#\n")}, "2,000 secrets"},
		"Dockerfile":   {tree{"compose.yaml": oneService + "    build: .", "Dockerfile": tooLarge}, "Dockerfile: it is larger than the limit of 4 MB"},
		"dockerignore": {tree{"compose.yaml": oneService + "    build: .", ".dockerignore": tooLarge}, ".dockerignore: it is larger"},
	} {
		t.Run(name, func(t *testing.T) { _ = expectRefusal(t, c.files, c.want) })
	}
}

func TestALargeOrdinaryProjectLoads(t *testing.T) {
	testtier.Slow(t)
	inRepository(t, tree{
		"compose.yaml": "x-shared: &shared\n" + numbered(100, "  SETTING_#: ${SETTING_#:-default}\n") +
			"services:\n" + numbered(100, "  s#: {extends: {file: base.yaml, service: b#}, environment: *shared, env_file: .env}\n"),
		"base.yaml": "services:\n" + numbered(100, "  b#: {image: a, ports: [8000-8010]}\n"),
		".env":      numbered(500, "SETTING_#=a value of an ordinary length\n"),
	})
	if count := len(load(t, Options{}).Containers); count != 100 {
		t.Errorf("got %d containers", count)
	}
}

// The survey must find the same files as compose-go, and no others.
func TestEveryRouteToAFileLoads(t *testing.T) {
	const usesImage = "services: {cache: {image: $ROUTE_IMAGE}}"
	for name, files := range map[string]tree{
		"diamond":      includeChain(3, 2),
		"project name": {"compose.yaml": "name: Mine\ninclude: [$COMPOSE_PROJECT_NAME.yaml]", "mine.yaml": oneService},
		"reset":        {"compose.yaml": oneService + "    extends: !reset {file: none.yaml, service: a}\ninclude: !reset [none.yaml]"},
		"override":     {"compose.yaml": oneService + "    ports: !override ['80']\n    user: !override me"},
		"label file":   {"compose.yaml": oneService + "    label_file: never-read"},
		"quoted space": {"compose.yaml": oneService + "    command: \"echo:\u00a0a\""},
		"no env file":  {"compose.yaml": "include: [{path: sub/a.yaml, env_file: /dev/null}]", "sub/a.yaml": oneService, "sub/.env": "'"},
		"virtualenv":   {"compose.yaml": "include: [a.yaml]", "a.yaml": oneService, ".env/pyvenv.cfg": ""},
		"variable":     {"compose.yaml": "include: [{path: a.yaml, env_file: '${NO_SUCH:-a}.env'}]", "a.yaml": usesImage, "a.env": "ROUTE_IMAGE=redis"},
		"nested": {
			"compose.yaml": "include: [sub/a.yaml]", "sub/a.yaml": "include: [{path: b.yaml, project_directory: dir}]",
			"sub/b.yaml": "include: [c.yaml]", "sub/dir/c.yaml": usesImage, "sub/dir/.env": "ROUTE_IMAGE=redis",
		},
		"unused base": {
			"compose.yaml": "services: {a: {extends: {file: sub/a.yaml, service: used}}}", "sub/b.yaml": oneService,
			"sub/a.yaml": "services: {used: {extends: {file: b.yaml, service: cache}}, unused: {extends: {file: none.yaml, service: a}}}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inRepository(t, files)
			if image := load(t, Options{}).Containers[0].Image; image != "redis" {
				t.Errorf("the image is %q", image)
			}
		})
	}
}

func TestANoBreakSpaceAsIndentationIsNamed(t *testing.T) {
	_ = expectRefusal(t, tree{"compose.yaml": strings.ReplaceAll(oneService, "  ", "\u00a0\u00a0")}, "compose.yaml:2: the line has a no-break space")
}
