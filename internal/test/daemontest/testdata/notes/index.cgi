#!/bin/sh
printf 'Content-Type: text/plain\r\n\r\nticket %s from %s\n' "$(wget -qO- "$DATABASE_URL/add")" "$(cat /release)"
