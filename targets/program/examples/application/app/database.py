"""Just enough of a PostgreSQL driver for the example to need no packages. The bug is not in this file."""
import queue
import socket
import struct

POOL_SIZE = 8
TIMEOUT_SECONDS = 10
PROTOCOL_VERSION = struct.pack("!HH", 3, 0)

pool = queue.LifoQueue()
for _ in range(POOL_SIZE):
    pool.put(None)  # a connection that is not open yet


def query(sql, *values):
    """Commits one statement, and returns the first column of each row as text. Any failure of the database is an OSError.

    The values are not escaped, so they must be integers or lists of integers.
    """
    statement = (sql % values).encode()
    connection = pool.get()
    try:
        connection = connection or Connection()
        return connection.exchange(b"Q", statement + b"\0")
    except OSError:
        connection = None  # closes it, because its state is unknown
        raise
    finally:
        pool.put(connection)


class Connection:
    def __init__(self):
        self.socket = socket.create_connection(("db", 5432), TIMEOUT_SECONDS)
        self.reader = self.socket.makefile("rb")
        self.exchange(b"", PROTOCOL_VERSION + b"user\0postgres\0\0")

    def exchange(self, kind, payload):
        self.socket.sendall(kind + struct.pack("!I", len(payload) + 4) + payload)
        rows = []
        while True:
            kind, length = struct.unpack("!cI", self.read(5))
            payload = self.read(length - 4)
            match kind:
                case b"D":  # DataRow
                    _, size = struct.unpack_from("!Hi", payload)
                    rows.append(payload[6 : 6 + size].decode())
                case b"E":  # ErrorResponse
                    fields = {field[:1]: field[1:] for field in payload.decode().split("\0")}
                    raise OSError(fields["M"])
                case b"Z":  # ReadyForQuery
                    return rows

    def read(self, size):
        data = self.reader.read(size)
        if len(data) < size:
            raise ConnectionError("the database closed the connection")
        return data
