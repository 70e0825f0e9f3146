package template

import "strings"

// Command fills in a Redis template. A value never changes the number of arguments.
func (t *Template) Command(values Values) (name string, args []any) {
	for _, word := range t.words[1:] {
		args = append(args, word.fill(values))
	}
	return t.words[0].fill(values), args
}

// parseRedis reads the words of a command, and returns the offset of the arrow or the end.
func (p *parser) parseRedis(t *Template) (arrowAt int, err error) {
	at := 0
	for at < len(p.source) && !strings.HasPrefix(p.source[at:], arrow) {
		word, end, err := p.parseWord(at)
		if err != nil {
			return 0, err
		}
		t.words = append(t.words, word)
		at = p.skipSpace(end)
	}
	if len(t.words) == 0 {
		return 0, p.errorAt(0, "the command is missing").Try("write a command, such as GET {key}")
	}
	return at, nil
}

var unescapeQuoted = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\n`, "\n", `\r`, "\r", `\t`, "\t")

// parseWord reads one argument. A quote is special only at its start, so that {"a":1} needs no further quotes.
func (p *parser) parseWord(start int) (word text, end int, err error) {
	quote := p.source[start]
	if quote != '"' && quote != '\'' {
		end = p.findSpace(start, len(p.source))
		word, err = p.scan(start, end)
		return word, end, err
	}

	closing := start + 1
	for closing < len(p.source) && p.source[closing] != quote {
		if quote == '"' && p.source[closing] == '\\' {
			closing++
		}
		closing++
	}
	end = closing + 1
	switch {
	case end > len(p.source):
		return nil, 0, p.errorAt(start, "the quote is never closed").Try("add " + string(quote) + " at the end of the argument")
	case end < len(p.source) && !isSpace(p.source[end]):
		return nil, 0, p.errorAt(end, "text follows the closing quote").Try("add a space, or put the whole argument in the other kind of quotes")
	}

	word, err = p.scan(start+1, closing)
	if quote == '"' {
		for i := range word {
			word[i].literal = unescapeQuoted.Replace(word[i].literal)
		}
	}
	return word, end, err
}
