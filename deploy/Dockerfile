# Build it in the root of the repository: docker build -f deploy/Dockerfile -t gaios:0.13.0 .
# It serves the recipes. For your own machines, use the Dockerfile that `gaios init` writes: see docs/kubernetes.md.

FROM node:26-trixie-slim AS build
WORKDIR /src
COPY . .
RUN mkdir -p /app && npm pack --pack-destination /app
WORKDIR /app
# The archive stays, so that `npm install` still works in an image that is made from this one.
RUN npm init -y \
  && npm pkg set type=module \
  && npm pkg set --json allowScripts.better-sqlite3=false \
  && npm install --ignore-scripts ./gaios-*.tgz

FROM node:26-trixie-slim
COPY --from=build /app /app
RUN install -d -o 1000 -g 1000 -m 0700 /data
ENV PATH=/app/node_modules/.bin:$PATH NODE_ENV=production
WORKDIR /app
# By number, so that Kubernetes can tell that it is not root. The program belongs to root, and only /data is written.
USER 1000:1000
VOLUME /data
ENTRYPOINT ["gaios"]
CMD ["serve"]
