FROM capsize-standin/python
RUN mkdir /data && chmod 777 /data && echo "appendonly yes" >/data/image.conf
COPY sidecar.py /
VOLUME /data
