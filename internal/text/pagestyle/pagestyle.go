// Package pagestyle has the style sheet that all of capsize's HTML pages share.
package pagestyle

import (
	_ "embed"
	"strings"
)

//go:embed page.css
var css string

// Element returns the style sheet as an element of a page's head.
func Element() string { return "<style>\n" + strings.ReplaceAll(css, "\r\n", "\n") + "</style>" }
