package harness

// Checkout is the state of the git repository in which a user's own server was tested.
type Checkout struct {
	Commit   string `json:"commit"`             // the full hash
	Subject  string `json:"subject,omitempty"`  // the first line of the commit's message
	Modified bool   `json:"modified,omitempty"` // tracked files had uncommitted changes
	Dir      string `json:"dir,omitempty"`      // where capsize ran, relative to the root of the repository
	// Built is true if the plan builds the server. Otherwise the server may come from another commit.
	Built bool `json:"built,omitempty"`
}
