# The image of one node. If you cannot reach a registry, scripts/build-base-images.sh builds
# the two base images from Debian packages.
ARG GO_IMAGE=golang:1.27-bookworm
ARG RUN_IMAGE=debian:bookworm-slim

FROM ${GO_IMAGE} AS build
WORKDIR /src
# An image that was pulled long ago would otherwise build with its own Go, even if go.mod asks for a newer one.
ENV GOTOOLCHAIN=auto
# Copied first, so that modules are downloaded again only when these files change.
COPY go.mod go.sum ./
RUN go mod download
COPY . .
# If this is empty, the binary reports the version that is in the source code.
ARG VERSION=
RUN CGO_ENABLED=0 go build -buildvcs=false -trimpath -ldflags "-s -w -X main.version=${VERSION}" \
    -o /out/usr/local/bin/ ./cmd/selfware-node ./examples/shopd \
 && mv /out/usr/local/bin/shopd /out/shopd \
 && GOFLAGS=-buildvcs=false scripts/install-share.sh /out/usr/local/bin/selfware-node /usr/local /out

FROM ${RUN_IMAGE}
COPY --from=build /out/usr/local/ /usr/local/
# The slim image has no root certificates, and notifications to https addresses need them.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
# The example trees upload ../bin/shopd when they are applied inside the container.
COPY --from=build /out/shopd /bin/shopd
COPY examples/*.yaml /examples/
# Commands find the node here: docker exec CONTAINER selfware-node status
ENV SELFWARE_DATA=/var/lib/selfware
VOLUME /var/lib/selfware
# Shipped files and the volumes of children.
VOLUME /var/lib/selfware.store
EXPOSE 7400/tcp 7400/udp 7401/tcp 7402/tcp 7403/tcp
# The container is healthy when its node can reach the cluster's leader.
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s --retries=3 \
    CMD ["selfware-node", "status", "--json"]
# No init process is needed. As process 1, the node's keeper reaps orphans, restarts the
# agent if it dies, and shuts everything down cleanly on SIGTERM.
ENTRYPOINT ["selfware-node"]
# With an empty volume, this creates a cluster of one node. To join an existing cluster instead,
# use the command "join ADDR --token TOKEN".
CMD ["run", "--or-init"]
