FROM scratch AS base
COPY busybox /bin/
RUN ["/bin/busybox", "sh", "-c", "/bin/busybox --install -s /bin && mkdir -p /code/tmp"]

FROM base AS db
COPY add /www/cgi-bin/
CMD ["httpd", "-f", "-p", "5432", "-h", "/www", "-c", "/run/secrets/users"]

FROM base
COPY index.cgi /www/cgi-bin/
CMD ["httpd", "-f", "-p", "8000", "-h", "/www"]
COPY release /
