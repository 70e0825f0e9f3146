package harness

// Phrase is how reports describe a successful operation of one function. Each text follows the name of the node that
// responded, so it is a verb phrase in the past tense: "dequeued {output} from {key}" becomes "n2 dequeued 7 from k3".
//
// The placeholders are {key}, {input} and {output}; {old} and {new} for an input that is a pair; and {op} for the whole
// operation, such as "dequeue → 7". Reports already have phrases for read, write, cas, delete, append, add and txn. Any
// other function without a phrase is described as "acknowledged {op}".
type Phrase struct {
	Text string `json:"text"`
	// IfEmpty replaces Text if the operation returned nil. Set it for a function that fetches a value, where nil means that
	// there was none.
	IfEmpty string `json:"if_empty,omitempty"`
	// IfFalse replaces Text if the operation returned false.
	IfFalse string `json:"if_false,omitempty"`
	// IfValue replaces Text if the operation returned anything but nil, false or true.
	IfValue string `json:"if_value,omitempty"`
}

// earlierPhrases returns the phrases for a results.json that was written before datatypes supplied their own. The
// list is complete for those releases, so it never grows.
func earlierPhrases() map[string]Phrase {
	const held = "reported {key} as held"
	return map[string]Phrase{
		"dequeue": {Text: "dequeued {output} from {key}", IfEmpty: "reported {key} as empty"},
		"acquire": {Text: "granted {key}", IfValue: "granted {key}, token {output}", IfFalse: held},
		"lease":   {Text: "granted {key} for {input} ms, token {output}", IfFalse: held},
		"release": {Text: "released {key}"},
	}
}
