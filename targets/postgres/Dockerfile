# PostgreSQL with Patroni. Patroni has no public image, so capsize builds this one on first use. To build it yourself:
#   docker build -t capsize-patroni:17 targets/postgres
FROM postgres:17.11-trixie
RUN apt-get update \
    && apt-get install -y --no-install-recommends patroni python3-etcd \
    && rm -rf /var/lib/apt/lists/* \
    && mkdir -m 1777 /data
