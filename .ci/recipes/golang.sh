# The recipe of capsize-standin/golang, for --in-docker.
unpack git bash "${shell[@]}"
cp -rH "$(go env GOROOT)" root/usr/local/go
rm -rf root/usr/local/go/{api,test}
install -D -m 644 {,root}/etc/ssl/certs/ca-certificates.crt
settings+=('ENV PATH=/go/bin:/usr/local/go/bin:/usr/local/bin:/usr/bin GOPATH=/go GOTOOLCHAIN=local')
