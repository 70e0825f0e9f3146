// Package wire decodes what nodes write to each other, as far as a [harness.MessageLabeler] needs it.
//
// A [Scanner] splits one direction of a connection into the parts of a protocol, wherever the writes end. The protocol's decoder names each
// message in [Labels], which chooses the label of the write. Functions such as [Heartbeat] give all Raft implementations the same words.
// Protocols that users' servers speak are decoded here; a built-in target's own protocol is decoded in its package.
//
// All input is untrusted. A decoder takes linear time and bounded memory, and labels nothing more once it has lost its place in a stream.
package wire
