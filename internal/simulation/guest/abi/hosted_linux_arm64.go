package abi

// Supervised is the table for supervised programs, which cannot run on this architecture.
var Supervised = Table[:]
