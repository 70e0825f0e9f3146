package layout

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"html/template"
	"net/url"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/host/store"
)

// shared has the templates that several pages use, and all scripts. The scripts are in one place because all pages have the same
// security policy, which lists them.
//
//go:embed parts.html *.js
var shared embed.FS

// Templates returns a function that loads the files of one kind of page, and the shared files, when it is first called. Each file
// becomes a template of the same name.
//
// A script runs only because its hash is in the page's policy, so nothing that a history or a log has can become one.
func Templates(own embed.FS) func() *template.Template {
	return sync.OnceValue(func() *template.Template { return parse(shared, own) })
}

func parse(directories ...embed.FS) *template.Template {
	var hashes []string
	all := template.New("").Funcs(template.FuncMap{"scriptHashes": func() string { return strings.Join(hashes, " ") }})
	template.Must(all.New("page.css").Parse(StyleElement()))
	for _, files := range directories {
		entries, _ := files.ReadDir(".")
		for _, file := range entries {
			content, _ := files.ReadFile(file.Name()) // it was listed
			text := strings.ReplaceAll(string(content), "\r\n", "\n")
			switch path.Ext(file.Name()) {
			case ".css":
				text = "<style>\n" + text + "</style>"
			case ".js":
				text = scriptStart + text + scriptEnd
				hashes = append(hashes, hashOf(text))
			}
			template.Must(all.New(file.Name()).Parse(text))
		}
	}
	return all
}

const scriptStart, scriptEnd = `<script type="module">`, "</script>"

// hashOf returns how a policy names a script, of which a template leaves out the comments.
func hashOf(element string) string {
	var written strings.Builder
	if err := template.Must(template.New("").Parse(element)).Execute(&written, nil); err != nil {
		panic(err)
	}
	hash := sha256.Sum256([]byte(written.String()[len(scriptStart) : written.Len()-len(scriptEnd)]))
	return "'sha256-" + base64.StdEncoding.EncodeToString(hash[:]) + "'"
}

// LinkTo returns the address of a run's page or archive, from a page in another folder, or "". It cannot lead to another host.
func LinkTo(run, from string) string {
	base, _ := filepath.Abs(from)
	target, _ := filepath.Abs(run)
	if !strings.HasSuffix(run, store.ArchiveSuffix) {
		target = filepath.Join(target, store.ReportFile)
	}
	relative, err := filepath.Rel(base, target)
	if run == "" || err != nil {
		return ""
	}
	return (&url.URL{Path: filepath.ToSlash(relative)}).String()
}
