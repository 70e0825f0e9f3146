# PostgreSQL with Patroni. Patroni has no public image, so capsize builds this one on first use. To build it yourself:
#   docker build -t capsize-patroni:17 targets/postgres
FROM postgres:17.11-trixie
RUN apt-get update \
    && apt-get install -y --no-install-recommends patroni python3-etcd \
    && rm -rf /var/lib/apt/lists/* \
    && mkdir -m 1777 /data
# Outside containers, all processes of a node run in one image.
COPY --from=gcr.io/etcd-development/etcd:v3.6.14 /usr/local/bin/etcd /usr/local/bin/
