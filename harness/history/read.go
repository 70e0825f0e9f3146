package history

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The formats that can be read.
const (
	FormatJSONL     = "jsonl"
	FormatEDN       = "edn"
	FormatLog       = "log"
	FormatPorcupine = "porcupine"
)

// Format is a way to write a history down.
type Format struct {
	Name string // what ReadOptions.Format takes
	Doc  string // one line
}

// Formats lists what [Read] understands.
func Formats() []Format {
	return []Format{
		{FormatJSONL, `JSON Lines or a JSON array, including Elle's JSON: {"type":"ok","process":3,"f":"read","value":1}`},
		{FormatEDN, `Jepsen's history.edn: {:type :invoke, :f :read, :value nil, :process 3, :time 12, :index 0}`},
		{FormatLog, `a Jepsen or Knossos log: INFO  jepsen.util - 3 :invoke :read nil`},
		{FormatPorcupine, `porcupine operations in JSON (ClientId, Input, Call, Output, Return), or EDN from porcupine's key-value tests`},
	}
}

// ReadOptions are how a file is to be read. The zero value guesses.
type ReadOptions struct {
	Format string // of Formats; "" means guess by the contents
	// Independent says that the values are [key value], as jepsen.independent writes them. Where it is false, it is
	// guessed if nothing else makes sense, with a note.
	Independent bool
	// Literal says that values mean what they say, except for keys in them. Where it is false, they are interpreted: a
	// read of "83" fits a write of 83. That is wrong for a datatype of your own whose functions do something else than
	// is common.
	Literal bool
	// ExactTypes says that values of different types differ: a read of "83" or [83] does not fit a write of 83. All
	// other guesses are still made.
	ExactTypes bool
	// NoGuess turns off every guess about values, except for keys in them. Unlike Literal, it still reads the errors
	// that Maelstrom defines as responses.
	NoGuess bool
	// NoKeys says that the values are not [key value], even if they look like it.
	NoKeys bool
}

func (o ReadOptions) exactTypes() bool { return o.ExactTypes || o.NoGuess }

// Read reads a history in any of the [Formats], also if it is packed with zstd or gzip, and returns the format's name;
// name is what errors call the file. What was guessed or left out is in the Notes of the history. A file that was cut
// short is read up to there, with a note.
func Read(r io.Reader, name string, opts ReadOptions) (History, string, error) {
	var (
		found hints
		err   error
	)
	h, isOwn := readOwn(r, name, opts.Format)
	format := FormatJSONL
	if !isOwn {
		h, format, found, err = readOther(r, name, opts)
	}
	if err == nil {
		err = (&guesser{&h, found}).understand(opts)
	}
	if err == nil && !isOwn && opts.Format == "" {
		h.Notes = append([]string{"guessed the format " + format + " from the file's contents"}, h.Notes...)
	}
	return h, format, err
}

// readOther reads a history that others wrote. The format may be unknown.
func readOther(r io.Reader, name string, opts ReadOptions) (h History, format string, found hints, err error) {
	format = opts.Format
	in, err := open(r, name)
	if err != nil {
		return h, format, found, err
	}
	if format == "" {
		format, err = guessFormat(in, name)
	} else if !slices.ContainsFunc(Formats(), func(f Format) bool { return f.Name == format }) {
		err = fmt.Errorf("unknown format %q (expected one of %s; omit the format to detect it automatically)", format, formatNames())
	}
	if format == FormatPorcupine && beginsWithJSON(in) {
		format = FormatJSONL // porcupine's operations, and not the EDN files of its tests
	}
	if err == nil {
		h, found, err = readForeign(in, name, format, opts)
	}
	return h, format, found, err
}

// readOwn reads a history as capsize writes it, which is quick. If the file is of others, ok is false, and r is where
// it was.
func readOwn(r io.Reader, name, format string) (h History, ok bool) {
	file, canSeek := r.(io.Seeker)
	if !canSeek || format != "" && format != FormatJSONL {
		return h, false
	}
	start, err := file.Seek(0, io.SeekCurrent)
	if err != nil {
		return h, false
	}
	foreign := seenField
	if format == "" {
		foreign |= seenPoint
	}
	if h, err = readJSONL(r, name, foreign); err == nil {
		return h, true
	}
	_, _ = file.Seek(start, io.SeekStart) // whoever reads on sees an error
	return h, false
}

// ReadFile reads a file as [Read] does.
func ReadFile(path string, opts ReadOptions) (History, string, error) {
	f, err := os.Open(path)
	if err != nil {
		return History{}, "", fmt.Errorf("cannot read the history: %w", err)
	}
	defer f.Close()
	return Read(f, path, opts)
}

func formatNames() string {
	var names []string
	for _, f := range Formats() {
		names = append(names, f.Name)
	}
	return strings.Join(names, ", ")
}

// guessFormat guesses the format by the beginning of a file.
func guessFormat(in *source, name string) (string, error) {
	head, err := in.Peek(64 << 10)
	if err != nil && err != io.EOF {
		return "", fmt.Errorf("cannot read %s: %w", name, err)
	}
	at := &lines{name: name}
	if err := refuseBinary(at, head); err != nil {
		return "", err
	}
	text := bytes.TrimLeft(head, " \t\r\n,")
	at.number = bytes.Count(head[:len(head)-len(text)], []byte("\n"))
	switch {
	case len(text) == 0:
		return "", emptyError(at)
	case jsonObject.Match(text):
		return FormatJSONL, nil
	case !ednMap.Match(text) && inLog.Match(text), filepath.Base(name) == "jepsen.log": // its operations follow a long setup
		return FormatLog, nil
	case bytes.IndexByte([]byte("{([;#"), text[0]) >= 0:
		return FormatEDN, nil
	}
	return "", at.errorAt(1+at.number, 1, "found %s, expected a history as JSON Lines, Jepsen EDN or a Jepsen log "+
		"(use --format to choose one of %s)", found(text, 0), formatNames())
}

func beginsWithJSON(in *source) bool {
	head, _ := in.Peek(4 << 10) // a shorter file is no error
	return jsonObject.Match(bytes.TrimSpace(head))
}

var (
	jsonObject = regexp.MustCompile(`^\[?\s*\{\s*"`)
	ednMap     = regexp.MustCompile(`^[(\[]?\s*(#[^\s{]+)?\{`)
)
