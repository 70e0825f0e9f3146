package mariadb

import (
	"errors"
	"io"
	"strconv"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/capsize-dev/capsize/harness"
)

func TestOnlyAResponseThatTheDriverCannotDecodeIsMalformed(t *testing.T) {
	_, notANumber := strconv.ParseInt("one", 10, 64)
	for err, isMalformed := range map[error]bool{
		mysql.ErrMalformPkt:                 true,
		notANumber:                          true,
		mysql.ErrInvalidConn:                false,
		io.ErrUnexpectedEOF:                 false,
		&mysql.MySQLError{Number: deadlock}: false,
	} {
		if got := outcome(err); errors.Is(got, harness.ErrMalformed) != isMalformed {
			t.Errorf("%v becomes %v", err, got)
		}
	}
}
