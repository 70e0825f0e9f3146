package harness

// Causality returns the checker of [Causal] for the plain reads and writes of another checker, or nil. A checker offers
// one with a method Causality() Checker. Checkers of transactions need none, because Causal is one of their levels.
func Causality(c Checker) Checker {
	if offering, ok := c.(interface{ Causality() Checker }); ok {
		return offering.Causality()
	}
	return nil
}
