# The recipe of capsize-standin/python, for the tests of Compose projects that need a shell, Python, OpenSSL or a second user.
unpack python3 openssl "${shell[@]}"
add_user store 999
