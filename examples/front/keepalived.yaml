# One IP address for the shop (../shop.yaml), which passes to another machine when
# its own fails: http://192.0.2.100:7480. Write your address and interface here and
# in keepalived.conf.
#
# The nodes share a network segment, and run with `--bind 0.0.0.0 --advertise IP`,
# so that published ports answer at this address, too. It is not for `dev`.
name: keepalived
on_exhausted: {retry_after: 1m}
children:
  - id: vrrp
    run: keepalived --dont-fork --log-console --vrrp --use-file examples/front/keepalived.conf
    each_node: true
    reload: SIGHUP
    # A keepalived that is killed leaves the address behind.
    after_stop: {run: ip address del 192.0.2.100/32 dev eth0, ignore_failure: true}
