package lookup

import (
	"github.com/capsize-dev/capsize/internal/scenario"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

const stepsIntro = "A plan's `scenario` is a list of these steps. [Reproduce a bug report](../scenarios.md) " +
	"shows how to " +
	"write one. Each step begins when the previous one has ended, after a delay of up to 10 ms that the seed " +
	"chooses. If a " +
	"step does not happen as written, the scenario ends, and the run is unknown unless it has found a violation."

func stepsPage() reference.Page {
	var section reference.Section
	for _, form := range scenario.Forms {
		section.Entries = append(section.Entries, reference.Entry{
			Name: form.Syntax, Text: reference.Paragraphs(form.Doc),
			Facts: []reference.Fact{{Label: "example", Text: reference.Code(form.Example)}},
		})
	}
	section.Kind = "step"
	return reference.Page{
		File: reference.Steps, Title: "Steps", Summary: "the steps of a scenario", Intro: stepsIntro,
		Sections: []reference.Section{section},
	}
}
