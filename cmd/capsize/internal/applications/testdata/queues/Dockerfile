# The test installs the packages of LIBRARY/VERSION.txt into the directory "packages".
FROM capsize-standin/python
ARG LIBRARY
WORKDIR /app
COPY packages web.py $LIBRARY/tasks.py ./
ENV PYTHONUNBUFFERED=1
# Otherwise, a service would compile its modules at every start.
RUN python3 -c 'import http.server, tasks' && python3 -m compileall -qq $LIBRARY
