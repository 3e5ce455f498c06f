FROM scratch
COPY busybox /bin/
RUN ["/bin/busybox", "--install", "-s", "/bin"]
ARG STAGE
RUN echo $STAGE > /facts && ulimit -n >> /facts
CMD ["sleep", "86400"]
