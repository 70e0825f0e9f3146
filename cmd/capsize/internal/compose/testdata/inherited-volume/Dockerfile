FROM capsize-standin/python
RUN mkdir /assets && echo image >/assets/shipped && chown store /assets/shipped
VOLUME /assets
