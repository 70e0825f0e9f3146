# Only the image of "assets" declares the volume that the server gets.
services:
  assets:
    build: .
    command: [sh, -c, "echo job >/assets/generated"]
  store:
    image: capsize-standin/redis
    command: redis-server --protected-mode no --save ""
    volumes_from: [assets]
    depends_on: {assets: {condition: service_completed_successfully}}
