package disk

// Failures says which operations of a disk fail with EIO.
type Failures struct {
	Reads, Writes bool
	// Syncs makes the sync of a file fail if it has unsynced writes. The writes are lost then, so the next sync succeeds.
	Syncs bool
}

// Filler is the name of the file with which a fault fills a disk. Its refused writes are not the server's, and are not counted.
const Filler = ".capsize-filler"
