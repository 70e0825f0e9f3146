// Package reference has the form in which declarations describe themselves to users. The pages in docs/reference and the output of
// "capsize explain TERM" are two renderings of the same entries.
//
// All texts are sentences that may have Markdown's code spans and links. A relative link starts in docs/reference.
package reference

import (
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Repository is where a browser finds the files of capsize, including the pages of its manual.
const Repository = "https://github.com/capsize-dev/capsize/blob/main/"

// Dir is the directory of the pages in the repository.
const Dir = "docs/reference"

// File names a page, relative to [Dir].
type File string

// The pages to which reports link.
const (
	Anomalies  File = "anomalies.md"
	Guarantees File = "guarantees.md"
	Rules      File = "rules.md"
	Steps      File = "steps.md"
)

// Page lists the things of one kind.
type Page struct {
	File     File
	Title    string
	Summary  string // for the index
	Intro    string // Markdown
	Sections []Section
}

// Section is a part of a page. The only section of a page needs no title.
type Section struct {
	Title   string
	Intro   string // Markdown
	Kind    string // what each entry is, such as "fault"
	IsTable bool   // each entry is a row, with a column for each fact
	Entries []Entry
}

// Entry describes one thing.
type Entry struct {
	Name       string
	OtherNames []string
	Text       []Block
	Facts      []Fact
}

// Block is a paragraph, or lines that keep their layout.
type Block struct {
	Text       string
	IsVerbatim bool
}

// Fact is a labelled property of an entry. One without a text is left out.
type Fact struct{ Label, Text string }

// Paragraphs returns a block for each paragraph of some texts. A blank line separates paragraphs.
func Paragraphs(texts ...string) (blocks []Block) {
	for _, text := range texts {
		for paragraph := range strings.SplitSeq(text, "\n\n") {
			if paragraph != "" {
				blocks = append(blocks, Block{Text: paragraph})
			}
		}
	}
	return blocks
}

// Verbatim returns a block of lines.
func Verbatim(lines string) Block { return Block{Text: lines, IsVerbatim: true} }

// Sentence turns a clause, such as the one-line description of a fault, into a sentence.
func Sentence(clause string) string {
	if clause == "" {
		return ""
	}
	return prose.UpperFirst(strings.TrimSuffix(clause, ".")) + "."
}

// Code returns a comma-separated list of code spans.
func Code[Word ~string](words ...Word) string {
	spans := make([]string, len(words))
	for i, word := range words {
		spans[i] = "`" + string(word) + "`"
	}
	return strings.Join(spans, ", ")
}

var notInAnchors = regexp.MustCompile(`[^\w -]`)

// Anchor returns the anchor of a heading, as GitHub and the site both derive it.
func Anchor(heading string) string {
	return strings.ReplaceAll(notInAnchors.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}

// Address returns the web address of a heading on the page, or of the page if the heading is "".
func (f File) Address(heading string) string {
	return strings.TrimSuffix(Repository+Dir+"/"+string(f)+"#"+Anchor(heading), "#")
}

// Match is an entry that [Find] has found.
type Match struct {
	Entry
	Kind    string
	Address string
}

// Find returns the entries that have a name. It ignores case and leading dashes, and does not distinguish spaces, dashes and
// underscores, so that "--time-limit" finds the key time_limit.
func Find(pages []Page, name string) (found []Match) {
	isIt := func(other string) bool { return normalize(other) == normalize(name) }
	for _, page := range pages {
		for _, section := range page.Sections {
			for _, entry := range section.Entries {
				names := append([]string{entry.Name}, entry.OtherNames...)
				at := slices.IndexFunc(names, isIt)
				if at < 0 {
					continue
				}
				heading := entry.Name
				if section.IsTable {
					heading = section.Title
					entry.Name = names[at] // a row may describe several things
				}
				found = append(found, Match{entry, section.Kind, page.File.Address(heading)})
			}
		}
	}
	return found
}

func normalize(name string) string {
	isSeparator := func(r rune) bool { return r == ' ' || r == '-' || r == '_' }
	return strings.Join(strings.FieldsFunc(strings.ToLower(name), isSeparator), " ")
}

// Names returns all names that [Find] knows, in order.
func Names(pages []Page) (names []string) {
	for _, page := range pages {
		for _, section := range page.Sections {
			for _, entry := range section.Entries {
				names = append(append(names, entry.Name), entry.OtherNames...)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
