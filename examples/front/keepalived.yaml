# One IP address for the shop (../shop.yaml), http://192.0.2.100:7480, which moves to
# another machine if its machine fails. Put your own address and interface in this
# file and in keepalived.conf.
#
# The nodes must be on one network segment. Run them with `--bind 0.0.0.0 --advertise IP`,
# so that published ports also answer at this address. This example does not work with `dev`.
name: keepalived
children:
  - id: vrrp
    run: keepalived --dont-fork --log-console --vrrp --use-file examples/front/keepalived.conf
    each_node: true
    reload: SIGHUP
    # If keepalived is killed, it leaves the address on the interface. This hook removes it.
    after_stop: {run: ip address del 192.0.2.100/32 dev eth0, ignore_failure: true}
