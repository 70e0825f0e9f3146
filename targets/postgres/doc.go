// Package postgres runs PostgreSQL, and talks to other servers that speak its protocol.
//
// # Without failover
//
// n1 is the primary, and every other node a standby that streams from it. Nothing promotes a standby, so while n1 is
// out of reach there is no answer. The settings differ in the isolation level, and in whether a commit waits for a
// standby. PostgreSQL's repeatable read is snapshot isolation.
//
// # With Patroni
//
// Each node has Patroni, whose child is PostgreSQL, and an etcd that holds the lock of the leader. The lock expires
// after 20 seconds, the least that Patroni accepts; a primary that cannot renew it steps down some seconds into a cut.
// kill:leader:postgres leaves Patroni running, and kill:leader:etcd both.
//
// # Clients
//
// A router in each node takes its clients to the primary that the node's own server follows. Each call is one
// transaction of package sqlclient. In postgres/driver, pgx has the addresses of all nodes instead, looks for one that
// takes writes, and cancels a statement when its time is over. It never repeats a transaction.
package postgres
