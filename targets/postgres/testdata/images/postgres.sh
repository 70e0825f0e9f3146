# The recipe of capsize-standin/postgres, for .ci/images.
# PostgreSQL compiles long queries with these 150 MB. It interprets them if it has no compiler, but fails them if the compiler cannot be
# loaded. pg_rewind sends such a query.
omitted=(libllvm libz3)
unpack postgresql-17 "${shell[@]}" "${more[@]}"
rm -f root/usr/lib/postgresql/*/lib/llvmjit.so
offer root/usr/lib/postgresql/17/bin/*
add_user postgres 999
