FROM builds-base
ARG STAGE
COPY --from=public robots.txt /
RUN --mount=type=secret,id=token cat /run/secrets/token >> /facts && echo $STAGE >> /facts
HEALTHCHECK CMD ["true"]
