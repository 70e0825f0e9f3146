package report

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"net/url"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/harness/store"
)

//go:embed *.html *.css *.js
var files embed.FS

// pages has a template for each file. A script runs only because its hash is in the page's policy, so nothing that a
// history or a log has can become one.
var pages = sync.OnceValue(func() *template.Template {
	var hashes []string
	read := func(name string) string {
		text, _ := files.ReadFile(name) // it was listed
		return strings.ReplaceAll(string(text), "\r\n", "\n")
	}
	all := template.New("").Funcs(template.FuncMap{
		"scriptHashes": func() string { return strings.Join(hashes, " ") },
		"script":       func(name string) template.JS { return template.JS(read(name)) },
	})
	entries, _ := files.ReadDir(".")
	for _, file := range entries {
		text := read(file.Name())
		switch path.Ext(file.Name()) {
		case ".css":
			text = "<style>\n" + text + "</style>"
		case ".js":
			hash := sha256.Sum256([]byte(text))
			hashes = append(hashes, "'sha256-"+base64.StdEncoding.EncodeToString(hash[:])+"'")
			text = fmt.Sprintf(`<script type="module">{{script %q}}</script>`, file.Name())
		}
		template.Must(all.New(file.Name()).Parse(text))
	}
	return all
})

// linkTo returns the address of the page of a run, from a page in another folder, or "". It cannot lead to another host.
func linkTo(run, from string) string {
	base, _ := filepath.Abs(from)
	target, _ := filepath.Abs(run)
	relative, err := filepath.Rel(base, filepath.Join(target, store.ReportFile))
	if run == "" || err != nil {
		return ""
	}
	return (&url.URL{Path: filepath.ToSlash(relative)}).String()
}
