package product

// Manual is the text of a datastore's entry in the reference. Each field but Name has whole sentences, or is empty.
type Manual struct {
	Name       string // as the vendor writes it
	About      string // what the built-in targets test, and what is known to happen
	OwnCluster string // what a user's cluster needs, and what capsize assumes about it
	Login      string // its form, and where capsize looks for it in a Compose project
	AsRole     string // how an application reaches a built-in target
	Options    string // what versions and options mean
	Faults     string // which are refused or excluded
}
