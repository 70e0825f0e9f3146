package plans

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/internal/text/yamlfile"
	"github.com/capsize-dev/capsize/nemesis"
)

// IsFile reports whether a word is the name of a plan file, and not of a target.
func IsFile(word string) bool {
	ext := strings.ToLower(filepath.Ext(word))
	if ext != ".yaml" && ext != ".yml" && ext != ".json" {
		return false
	}
	if len(record.OptionsIn(word)) == 0 {
		return true
	}
	_, err := os.Stat(word) // otherwise the extension is the end of an option's value
	return err == nil
}

// Read reads a plan for one run.
func Read(path string) (Plan, error) {
	text, err := readText(path)
	if err != nil {
		return Plan{}, err
	}
	p, err := Parse(text, path)
	p.File, p.Schedule = path, nemesis.AsWritten(p.Schedule)
	if slices.Contains(p.Compose, path) && err == nil {
		p.Snapshot.Add(path, text)
	}
	if filepath.Base(path) == store.ReproFile { // it has these keys, whoever chose their values
		maps.DeleteFunc(p.Given, func(key string, _ bool) bool { return slices.Contains(clusterKeys, key) })
	}
	return p.withStoredSecrets(), err
}

func readText(path string) ([]byte, error) { return yamlfile.Read("the plan", path) }

// Parse parses a plan for one run. The name is for its errors, unless the text is a Compose file: that stands for the plan "compose: NAME".
func Parse(text []byte, name string) (p Plan, err error) {
	if isCompose(text) {
		return Plan{Compose: []string{name}}.withSnapshot(), nil
	}
	f := planFile(name)
	root, err := f.parse(text)
	if err != nil {
		return p, err
	}
	for _, key := range keysOfMany {
		if valueOf(root, key) == nil {
			continue
		}
		nightly := cmdline.New("nightly", name).Allowing(valueOf(root, "run") != nil || hasRoles(root))
		refusal := advice.Refuse("%s is not a plan for a single run: the key %q is allowed only in nightly plans", name, key)
		return p, remedy.Verbatim(refusal.Tryf("%s", nightly))
	}
	err = f.eachPlanKey(root, func(key, value *yaml.Node) error { return f.setting(&p, key, value) })
	migrateRecorded(&p, text)
	p.Nodes = cmp.Or(p.Nodes, p.Speaking().Nodes) // so that a recorded plan is complete again; see withNodesInRole
	return p.withSnapshot(), err
}

// Text returns the plan as a file has it.
func (p Plan) Text() []byte {
	text, err := yaml.Dump(p.withNodesInRole())
	if err != nil {
		panic(fmt.Sprintf("a plan is text and numbers: %v", err))
	}
	return text
}

// Record writes the plan that repeats a recorded run to the run's folder. It has the strikes instead of the nemesis,
// unless there are none.
func (c Parts) Record(p Plan, res harness.Results) error {
	if res.Recorded == nil {
		return nil // there is no recorded run to repeat
	}
	if strikes := res.Recorded.History.Strikes; len(strikes) > 0 && p.Scenario == nil {
		p.Nemesis, p.Interval, p.FaultDuration, p.ScheduleFile = "", 0, 0, ""
		p.Schedule = nemesis.Recorded(c.Faults, res.Recorded.Info.Roles, strikes, res.Recorded.Events)
		if p.Runtime == harness.VirtualRuntime {
			p.Schedule = nemesis.Exactly(strikes) // no machine is slower there
		}
	} else if p.ScheduleFile != "" {
		return nil // the user has the strikes in a file
	}
	folder := store.Folder{Dir: res.Dir}
	again := cmdline.New("run", store.ReproFile).Allowing(p.NeedsTrust())
	return p.Save(folder, "Repeat the operations and fault schedule of run "+folder.ID()+" with:\n"+again.Typed())
}

// Save writes the plan of a run to its folder, below a comment of some lines.
func (p Plan) Save(folder store.Folder, comment string) error {
	p.Keep = p.keptKeys()
	p = p.pinnedTo(folder).asStored()
	head := "# " + strings.ReplaceAll(comment, "\n", "\n# ") + "\n"
	return folder.WriteFile(store.ReproFile, append([]byte(head), p.storedText()...))
}

// planFile is the name of a file with a plan, for one run or many. All errors name the line and the column.
type planFile string

// parse returns the keys and values of a plan.
func (f planFile) parse(text []byte) (*yaml.Node, error) {
	root, err := yamlfile.Parse(string(f), markContinuations(text))
	var syntax advice.Error
	switch {
	case errors.As(err, &syntax) && syntax.Do == "":
		return nil, syntax.Try(syntaxAdvice(text))
	case err != nil:
		return nil, err
	case root == nil:
		return nil, advice.Refuse(`%s is empty: a plan needs at least one line, such as "target: raft"`, f)
	case root.Kind != yaml.MappingNode:
		return nil, f.errorf(root, "expected key-value pairs, such as target: raft")
	}
	restoreContinuations(root, "")
	if substitutedSize(root, map[*yaml.Node]int{}) > inputfile.MaxSize {
		return nil, advice.Refuse("with its variables expanded, %s is larger than the limit of %d MB", f, inputfile.MaxSize>>20).
			Try("pass large values to the server in files")
	}
	return root, nil
}

// substitutedSize returns how many bytes {env:NAME} adds to a node. known has the anchored nodes, so that a cycle of aliases ends.
func substitutedSize(n *yaml.Node, known map[*yaml.Node]int) int {
	size := known[n.Alias]
	for _, name := range secret.Names(n.Value) {
		size += len(envfile.Get(name))
	}
	for _, child := range n.Content {
		size += substitutedSize(child, known)
	}
	if n.Anchor != "" {
		known[n] = size
	}
	return size
}

// hasRoles reports whether the nodes of a plan have roles and names of their own.
func hasRoles(root *yaml.Node) bool {
	return valueOf(root, "roles") != nil || valueOf(root, "compose") != nil
}

// valueOf returns the value of a key in a plan, or nil.
func valueOf(root *yaml.Node, key string) *yaml.Node {
	for pair := range slices.Chunk(root.Content, 2) {
		if pair[0].Value == key {
			return pair[1]
		}
	}
	return nil
}

func textNode(value string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: value}
}

// hasTag reports whether YAML has read the beginning of a value as a tag, as it does with the ! of a shell command.
func hasTag(value *yaml.Node) bool { return value.Tag == "!" || value.Style&yaml.TaggedStyle != 0 }

// eachKey calls read for each key of a mapping, with its value.
func (f planFile) eachKey(root *yaml.Node, read func(key, value *yaml.Node) error) error {
	seen := map[string]bool{}
	for i := 0; i+1 < len(root.Content); i += 2 {
		key := root.Content[i]
		if key.Kind != yaml.ScalarNode {
			return f.errorf(key, "a key must be a name, not %s", yamlfile.Describe(key)).Try("quote any key that begins with {, [ or *")
		}
		if seen[key.Value] {
			return f.errorf(key, "duplicate key %q", key.Value)
		}
		seen[key.Value] = true
		if err := read(key, root.Content[i+1]); err != nil {
			return err
		}
	}
	return nil
}

// eachPlanKey is eachKey for the keys of a plan. It refuses two names of one key, because the second value would replace the first.
func (f planFile) eachPlanKey(root *yaml.Node, read func(key, value *yaml.Node) error) error {
	written := map[string]string{}
	return f.eachKey(root, func(key, value *yaml.Node) error {
		spelling := key.Value
		migrateKey(key, value)
		name := canonicalName(key.Value)
		if earlier, found := written[name]; found {
			return f.errorf(key, "%q and %q are two names of the same key", earlier, spelling).Try("remove one of them")
		}
		written[name] = spelling
		return read(key, value)
	})
}

// bareBrace matches a value that begins with a placeholder or a test of the shell.
var bareBrace = regexp.MustCompile(`(?m)(: +|- |[\[,] *)\{(here|name|number|data|ip|env|all|others)[}:]|^(run|empty|formed): +\[ `)

// unindented matches a continued line whose next line is not indented.
var unindented = regexp.MustCompile(`\\\r?\n\S`)

// unquotedRequest matches the key and the value of a template or a rule that is not quoted, although it contains ": " or begins with [.
var unquotedRequest = regexp.MustCompile(`(?m)^[ \t]*` +
	`((?:\w+\.)?(?:read|write|cas|append|add|remove|contains|enqueue|dequeue|acquire|release)|ready|leader|\w+_if): +` +
	`([^'"|>{#\s][^#\n]*:(?:[ \t].*?)?|\[.*[^\]\s])[ \t]*\r?$`)

// requestInBraces matches an unquoted placeholder in calls that are written in YAML's flow style.
var requestInBraces = regexp.MustCompile(`calls: +\{[^'"\n]*\{`)

// foldedRequests matches a key whose requests take several lines, without the "|" that keeps YAML from parsing them.
var foldedRequests = regexp.MustCompile(`(?m)^ *([\w.-]+):\s+[A-Z]+ /.*\n +(?:until +)?[A-Z]+ /`)

// unquotedQuery matches a check whose query has a colon that YAML takes for that of a key.
var unquotedQuery = regexp.MustCompile(`(?mi)^ +([\w.-]+): +(?:SELECT|WITH)\s.*: `)

// syntaxAdvice says what to do if YAML has taken a part of a command for its own, or returns "".
func syntaxAdvice(text []byte) string {
	if call := foldedRequests.FindSubmatch(text); call != nil {
		return fmt.Sprintf(`write "%s: |" with one request on each line below it`, call[1])
	}
	if query := unquotedQuery.FindSubmatch(text); query != nil {
		return fmt.Sprintf(`write "%s: |" with the query on the lines below it`, query[1])
	}
	switch request := unquotedRequest.FindSubmatch(text); {
	case request != nil:
		return fmt.Sprintf("put the value in single quotes: %s: '%s'", request[1], bytes.ReplaceAll(request[2], []byte("'"), []byte("''")))
	case requestInBraces.Match(text):
		return "write each call on a line of its own below calls:, or put each template in single quotes"
	case bareBrace.Match(text):
		return "quote any value that begins with { or ["
	case unindented.Match(text):
		return `indent the line after a \ that continues a command`
	}
	return ""
}

// setting reads a key of a plan for one run. The other keys are for the error.
func (f planFile) setting(p *Plan, name, value *yaml.Node, others ...string) error {
	key, found := keyNamed(name.Value)
	if !found {
		return f.unknownKey(name, slices.Concat(namesOf(keys), others))
	}

	var err error
	switch field := key.In(p).Addr().Interface().(type) {
	case *Command:
		*field, err = f.command(value)
	case *[]string:
		*field, err = f.items(key, value)
	case *nights.Accepted:
		*field, err = f.accepted(value)
	case *Checks:
		*field, err = f.checks(value)
	case *TestCommands:
		*field, err = f.tests(value)
	case *Roles:
		*field, err = f.roles(value)
	case *[]nemesis.Line:
		*field, err = yamlfile.DecodeList[nemesis.Line](string(f), value, `{at: 5s, for: 3s, fault: "partition:leader"}`)
	case *Steps:
		*field, err = f.steps(value)
	default:
		err = f.single(p, key, name, value)
	}
	return err
}

// single reads a key that holds one value.
func (f planFile) single(p *Plan, key plankey.Key, name, value *yaml.Node) error {
	// A list is not noted in Given, and promises never is. That would add a flag to the stored names of some nightly swarms.
	if key.Is(plankey.CommaList) && (value.Kind == yaml.SequenceNode || key.Name == "promises") {
		words, err := f.items(key, value)
		key.In(p).SetString(strings.Join(words, ","))
		return err
	}

	if key.Is(plankey.Pattern) && yamlfile.IsNull(value) && value.Value != "" {
		return f.errorf(value, "%s has no pattern, because YAML reads an unquoted %s as no value", key.Name, value.Value).
			Try(fmt.Sprintf("%s: '%s'", key.Name, value.Value))
	}
	if err := set(p, name, value); err != nil && value.Kind == yaml.ScalarNode {
		return f.errorf(value, "invalid value %q for %s", value.Value, key.Name).Try(asMeant(*name, *value))
	} else if err != nil {
		return f.errorf(value, "%s must be a single value, not a list or a mapping", key.Name)
	}
	if p.Given == nil {
		p.Given = map[string]bool{}
	}
	p.Given[key.Name] = true

	if _, err := record.ParseRegions(p.Regions); err != nil && key.Name == "regions" {
		return f.errorf(value, "%v", err).Try("regions: " + exampleRegions)
	}
	if p.Expect != "" && p.Expect != "violation" {
		return f.errorf(value, `invalid value %q for expect: must be "violation"`, p.Expect)
	}
	return nil
}

// items reads a key that holds a list. Some items are checked here already, so that the error can name their line.
func (f planFile) items(key plankey.Key, value *yaml.Node) ([]string, error) {
	check := anyWord
	switch key.Name {
	case "options":
		return f.options(value)
	case "env":
		check = func(text string) error { _, err := harness.Environ([]string{text}); return err }
	case "require":
		check = func(text string) error { _, err := record.ParseNeeds(text); return err }
	}

	if key.Separator != "" && yamlfile.IsNull(value) {
		return nil, nil
	}
	if key.Separator != "" {
		return f.pairs(value, key.Separator, check)
	}
	return f.list(value, check)
}

// unknownKey returns the error for a key that is not among the known ones.
func (f planFile) unknownKey(key *yaml.Node, known []string) advice.Error {
	if isOption(key.Value) { // YAML has split {target: NAME,OPTION=VALUE} at the comma
		return f.errorf(key, "%s is an option, not a key", key.Value).Try(`quote the target's full name: target: "NAME,` + key.Value + `"`)
	}
	return f.errorf(key, "unknown key %q%s", key.Value, prose.DidYouMean(key.Value, known))
}

// isOption reports whether a word has the form NAME=VALUE of an option.
func isOption(word string) bool {
	_, err := record.ParseOptions([]string{word})
	return err == nil
}

func set(p *Plan, key, value *yaml.Node) error {
	pair := yaml.Node{Kind: yaml.MappingNode, Tag: "!!map", Content: []*yaml.Node{key, value}}
	return pair.Load(p, yaml.WithKnownFields())
}

// asMeant says how to write a value that was quoted, or has no unit, or returns "".
func asMeant(key, value yaml.Node) string {
	for _, unit := range []string{"", "s"} {
		if set(new(Plan), &key, &yaml.Node{Kind: yaml.ScalarNode, Value: value.Value + unit}) == nil {
			return key.Value + ": " + value.Value + unit
		}
	}
	return ""
}

// pairs reads a mapping, and joins each name to its value with the separator. It also accepts a list of such texts, as on the command
// line, and checks each of those.
func (f planFile) pairs(value *yaml.Node, separator string, check func(string) error) ([]string, error) {
	if value.Kind != yaml.MappingNode {
		return f.list(value, check)
	}
	var all []string
	err := f.eachKey(value, func(name, given *yaml.Node) error {
		if given.Kind != yaml.ScalarNode {
			return f.errorf(given, "expected a single value, not a list or a mapping")
		}
		if yamlfile.IsNull(given) && strings.Contains(name.Value, separator) {
			return f.errorf(name, "%q is a list item, but it is written as a key", name.Value).Try("put the items in [ ] instead of { }")
		}
		all = append(all, name.Value+separator+given.Value)
		return nil
	})
	return all, err
}

// options reads a mapping or a list of options.
func (f planFile) options(value *yaml.Node) ([]string, error) {
	for i := 0; value.Kind == yaml.MappingNode && i+1 < len(value.Content); i += 2 {
		if name, given := value.Content[i], value.Content[i+1]; given.ShortTag() == "!!null" && given.Value == "" {
			return nil, f.errorf(name, "option %q has no value; if it is part of the previous value, put that value in quotes", name.Value)
		}
	}

	pairs, err := f.pairs(value, "=", anyWord)
	if err != nil {
		return nil, err
	}
	if _, err := record.ParseOptions(pairs); err != nil {
		return nil, f.errorf(value, "%v", err)
	}
	return pairs, nil
}

// list reads a word or a list of words, and checks each of them.
func (f planFile) list(value *yaml.Node, check func(string) error) ([]string, error) {
	items := []*yaml.Node{value}
	if value.Kind == yaml.SequenceNode {
		items = value.Content
	}
	if len(items) == 0 {
		return nil, f.errorf(value, "the list is empty")
	}
	var words []string
	for _, item := range items {
		if item.Kind != yaml.ScalarNode {
			return nil, f.errorf(item, "expected a single value, not a list or a mapping")
		}
		if err := check(item.Value); err != nil {
			return nil, f.errorf(item, "%v", err)
		}
		words = append(words, item.Value)
	}
	return words, nil
}

func (f planFile) errorf(at *yaml.Node, format string, args ...any) advice.Error {
	return yamlfile.Errorf(string(f), at, format, args...)
}

// locate adds the line to an error about one fault in the schedule of a plan file.
func (f planFile) locate(scheduleErr error) error {
	text, err := readText(string(f))
	if err != nil {
		return scheduleErr
	}
	root, err := f.parse(text)
	if err != nil || valueOf(root, "schedule") == nil {
		return scheduleErr
	}
	return yamlfile.Locate(string(f), valueOf(root, "schedule"), scheduleErr)
}
