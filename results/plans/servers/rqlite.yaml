# rqlite (https://github.com/rqlite/rqlite) accepts SQL over HTTP. The script under formed creates the table before the clients start. rqlite
# passes the test with level=strong. If you change the read to level=none, capsize finds stale reads. Save this plan beside the server's
# executable.
run: ./rqlited -node-id {name} -http-addr {name}:4001 -raft-addr {name}:4002 {joiners:-join n1:4002} data
formed: curl -f n1:4001/db/execute --json '["CREATE TABLE IF NOT EXISTS kv (k PRIMARY KEY, v)"]'
port: 4001
calls:
  read: GET /db/query?level=strong&q=SELECT v FROM kv WHERE k='{key}' -> .results[0].values?[0][0]
  write: POST /db/execute [["REPLACE INTO kv VALUES(?, ?)", {key}, {value}]]
  cas: POST /db/execute [["UPDATE kv SET v=? WHERE k=? AND v=?", {new}, {key}, {old}]] -> .results[0].rows_affected?
