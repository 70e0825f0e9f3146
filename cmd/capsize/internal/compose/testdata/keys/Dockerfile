FROM capsize-standin/python
ARG FLAVOUR
RUN mkdir -m 750 /seeded && echo "$FLAVOUR" >/seeded/flavour && ln -s flavour /seeded/link && chown -R store:store /seeded
ENV FROM_IMAGE=image OVERRIDDEN=image
VOLUME /seeded
WORKDIR /usr
