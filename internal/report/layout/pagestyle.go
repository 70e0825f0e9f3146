// This file has the style sheet that all of capsize's HTML pages share.

package layout

import (
	_ "embed"
	"strings"
)

//go:embed page.css
var pageCSS string

// StyleElement returns the style sheet as an element of a page's head.
func StyleElement() string {
	return "<style>\n" + strings.ReplaceAll(pageCSS, "\r\n", "\n") + "</style>"
}
