# The default target is the exporter. `--target demo` adds the demo's worker and its lock libraries.
FROM node:26-trixie-slim AS build
WORKDIR /app
COPY package.json package-lock.json .npmrc ./
# Without --ignore-scripts npm would build now, before the sources are here.
RUN npm ci --include=dev --ignore-scripts
COPY . .
# `npm test` checks the types.
RUN node scripts/build.mjs --noCheck

FROM node:26-trixie-slim AS exporter
# Limits the space for young objects, also with the trace. See exporter/OPERATION.md.
ENV NODE_ENV=production NODE_OPTIONS=--max-semi-space-size=4
WORKDIR /app
COPY --from=build /app/package.json ./package.json
# COPY keeps the mode that the file has in the clone, which a strict umask makes private.
RUN chmod 644 /app/package.json
# The program with its packages. LICENSES.txt in this folder lists them.
COPY --from=build /app/dist/bundle/exporter ./dist/bundle/exporter
# For the commands of the runbooks, by `docker exec` or `kubectl exec`.
RUN ln -s /app/dist/bundle/exporter/bin.js /usr/local/bin/redis-lock-exporter
# For commands and health checks that name the program by its path in the npm package.
RUN mkdir /app/dist/exporter && ln -s /app/dist/bundle/exporter /app/dist/exporter/cli
# This user owns no file in the image.
USER 65532:65532
# Only /metrics and health listen beyond the container; ingest listens on its loopback.
EXPOSE 9722
# Each check starts Node.js, which costs more than a quiet sidecar needs in 10 s.
HEALTHCHECK --interval=30s --timeout=3s --start-period=30s --retries=3 \
  CMD ["node", "dist/bundle/exporter/healthcheck.js"]
ENTRYPOINT ["node", "dist/bundle/exporter/bin.js"]

FROM exporter AS demo
COPY --from=build /app/dist/bundle/demo ./dist/bundle/demo
HEALTHCHECK NONE
ENTRYPOINT ["node", "dist/bundle/demo/worker.js"]

# The last stage is the default target.
FROM exporter
