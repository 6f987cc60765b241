# Two replicas and their database. Set POSTGRES_PASSWORD and DEMOCRACY_SECRET for anything but a trial.
services:
  billing:
    image: node:26-slim
    user: node
    working_dir: /app
    volumes: [".:/app:ro"]
    command: ["node", "billing.mjs"] # without a shell or npm, so that SIGTERM reaches it
    stop_grace_period: 35s # for a running job
    restart: on-failure
    environment:
      - DATABASE_URL=postgres://postgres:${POSTGRES_PASSWORD:-trial}@postgres/postgres
      - DEMOCRACY_SECRET
      - OPEN_PAGE=true # the page has no login, so publish the port only on 127.0.0.1
    ports: ["127.0.0.1::4040"] # `docker compose ps` shows each replica's port
    deploy:
      replicas: 2
    depends_on: # also stops the replicas before the database
      postgres:
        condition: service_healthy
  postgres:
    image: postgres:17
    environment:
      - POSTGRES_PASSWORD=${POSTGRES_PASSWORD:-trial}
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck:
      test: ["CMD", "pg_isready", "--host=127.0.0.1", "--username=postgres"]
      interval: 2s
      retries: 30
volumes:
  data: {}
