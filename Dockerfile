# The default target is the exporter. `--target demo` adds the demo's worker and its lock libraries.
FROM node:24-trixie-slim AS build
WORKDIR /app
COPY package.json package-lock.json .npmrc ./
# Without --ignore-scripts npm would build now, before the sources are here.
RUN npm ci --include=dev --ignore-scripts
COPY . .
# `npm test` checks the types.
RUN node scripts/build.mjs --noCheck && chmod +x dist/exporter/cli/bin.js

FROM build AS pruned
RUN npm prune --omit=dev --ignore-scripts

FROM node:24-trixie-slim AS exporter
# A smaller space for young objects saves about 15 MB.
ENV NODE_ENV=production NODE_OPTIONS=--max-semi-space-size=4
WORKDIR /app
COPY --from=pruned /app/node_modules ./node_modules
COPY --from=build /app/package.json ./package.json
COPY --from=build /app/dist/alerts ./dist/alerts
COPY --from=build /app/dist/client ./dist/client
COPY --from=build /app/dist/contract ./dist/contract
COPY --from=build /app/dist/dashboards ./dist/dashboards
COPY --from=build /app/dist/exporter ./dist/exporter
COPY --from=build /app/dist/lua ./dist/lua
# For the commands of the runbooks, by `docker exec` or `kubectl exec`.
RUN ln -s /app/dist/exporter/cli/bin.js /usr/local/bin/redis-lock-exporter
# This user owns no file in the image.
USER 65532:65532
# Only /metrics and health listen beyond the container; ingest listens on its loopback.
EXPOSE 9722
HEALTHCHECK --interval=10s --timeout=3s --start-period=5s --retries=3 \
  CMD ["node", "dist/exporter/cli/healthcheck.js"]
ENTRYPOINT ["node", "dist/exporter/cli/bin.js"]

FROM exporter AS demo
COPY --from=build /app/node_modules/node-abort-controller ./node_modules/node-abort-controller
COPY --from=build /app/node_modules/redis-semaphore ./node_modules/redis-semaphore
COPY --from=build /app/node_modules/redlock ./node_modules/redlock
COPY --from=build /app/dist/lab/demo ./dist/lab/demo
HEALTHCHECK NONE
ENTRYPOINT ["node", "dist/lab/demo/worker.js"]

# The last stage is the default target.
FROM exporter
