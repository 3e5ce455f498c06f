FROM debian-root/mariadb
RUN rm -r /var/lib/mysql \
 && install -d -o mysql -g mysql /var/lib/mysql /run/mysqld \
 && printf '[mariadbd]\nbind-address = 0.0.0.0\nskip-name-resolve\n' >/etc/mysql/mariadb.conf.d/90-container.cnf
COPY entrypoint.sh /usr/local/bin/
VOLUME /var/lib/mysql
EXPOSE 3306
ENTRYPOINT ["entrypoint.sh"]
