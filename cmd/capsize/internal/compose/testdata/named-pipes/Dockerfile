FROM capsize-standin/python
COPY --from=capsize-standin/redis /usr /usr
RUN mkdir /data && mkfifo /of-image /data/of-volume
COPY entrypoint.sh /
VOLUME /data
CMD ["sh", "/entrypoint.sh"]
