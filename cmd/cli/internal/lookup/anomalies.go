package lookup

import (
	_ "embed"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/convergence"
	"github.com/capsize-dev/capsize/checkers/isolation"
	"github.com/capsize-dev/capsize/checkers/lease"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

const anomaliesIntro = "In each example, a line is one operation of a client, with its result after the arrow. It begins when the previous " +
	"line has ended, unless it says \"meanwhile\". It succeeds unless it says otherwise."

// vocabulary has the anomalies that one checker names.
type vocabulary struct {
	title   string
	intro   string
	subject string // completes "For"
	terms   []checkers.Term
}

func vocabularies() []vocabulary {
	return []vocabulary{
		{"Single objects", "", "a single object", slices.Concat(linearizable.Vocabulary(), convergence.Vocabulary(), lease.Vocabulary())},
		{"Transactions", "Here, each line is a transaction. Names such as G2-item are Adya's.", "transactions", isolation.Vocabulary()},
		{
			"Logs", "`append` returns the offset of its record. `poll` takes a limit, and returns pairs of an offset and a value.",
			"a log", logs.Vocabulary(),
		},
	}
}

// Meaning returns the definition of an anomaly as a clause, or "".
func Meaning(anomaly string) string {
	for _, v := range vocabularies() {
		if at := slices.IndexFunc(v.terms, func(t checkers.Term) bool { return t.Name == anomaly }); at >= 0 {
			return v.terms[at].Means
		}
	}
	return ""
}

//go:embed anomalies.txtar
var examples []byte

// exampleOf returns the shortest history that shows an anomaly, and the model against which it does.
func exampleOf(anomaly string) (model, lines string) {
	for _, file := range txtar.Parse(examples).Files {
		if file.Name == anomaly {
			model, lines, _ = strings.Cut(strings.TrimSpace(string(file.Data)), "\n")
		}
	}
	return model, lines
}

// anomaliesPage lists an anomaly that several checkers name only with the first of them.
func anomaliesPage(otherFindings reference.Section) reference.Page {
	page := reference.Page{
		File: reference.Anomalies, Title: "Anomalies", Summary: "what can go wrong, each with an example", Intro: anomaliesIntro,
	}
	var listed []string
	for _, v := range vocabularies() {
		section := reference.Section{Title: v.title, Intro: v.intro, Kind: "anomaly"}
		for _, term := range v.terms {
			if !slices.Contains(listed, term.Name) {
				listed = append(listed, term.Name)
				section.Entries = append(section.Entries, anomalyEntry(term))
			}
		}
		page.Sections = append(page.Sections, section)
	}
	page.Sections = append(page.Sections, otherFindings)
	return page
}

func anomalyEntry(term checkers.Term) reference.Entry {
	definition := reference.Sentence(term.Means)
	names := adyasNames(term)
	for _, v := range vocabularies() {
		for _, other := range v.terms {
			if other.Name == term.Name && other.Means != term.Means {
				definition += " For " + v.subject + ", " + other.Means + "."
				names = append(names, adyasNames(other)...)
			}
		}
	}
	model, lines := exampleOf(term.Name)
	return reference.Entry{
		Name: term.Name, OtherNames: slices.Compact(names),
		Text: append(reference.Paragraphs(definition+" This example uses the model `"+model+"`:"), reference.Verbatim(lines)),
	}
}

// adyasNames returns the name at the end of a definition, as in "(G2-item)", if there is one.
func adyasNames(term checkers.Term) []string {
	_, rest, found := strings.Cut(term.Means, " (G")
	if !found {
		return nil
	}
	return []string{"G" + strings.TrimSuffix(rest, ")")}
}
