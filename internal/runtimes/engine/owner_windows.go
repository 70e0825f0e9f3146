package engine

// owner returns nothing, because the socket is a named pipe.
func owner(string) string { return "" }
