FROM debian-root/wordpress
RUN ln -s /usr/sbin/php-fpm?.* /usr/local/bin/php-fpm && rm -r /var/www/html && install -d -o www-data -g www-data /var/www/html
COPY entrypoint.sh /usr/local/bin/
COPY php-fpm.conf wp-config.php /usr/local/etc/
ARG RELEASE
RUN echo "$RELEASE" >/etc/release
WORKDIR /var/www/html
VOLUME /var/www/html
EXPOSE 9000
STOPSIGNAL SIGQUIT
ENTRYPOINT ["entrypoint.sh"]
CMD ["php-fpm", "--fpm-config", "/usr/local/etc/php-fpm.conf"]
