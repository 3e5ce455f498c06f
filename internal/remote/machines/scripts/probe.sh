# ACTION PORT ADDRESS [TOKEN [TARGET]...] tests the network before selfware is installed. Every system with apt has Perl.
# listen answers with TOKEN on UDP port PORT and on the next TCP port, until stop or for two minutes.
# connect prints a line for each TARGET that gives no such answer. A refused connection would prove nothing, since it
# may come from a firewall, or from somebody else's machine with the same private address.
action=$1 pidfile=/var/run/selfware-probe.pid
shift
if [ "$action" != connect ] && [ -e "$pidfile" ]; then
	if grep -qsx selfware-probe "/proc/$(cat "$pidfile")/comm"; then kill "$(cat "$pidfile")"; fi
	rm -f "$pidfile"
fi
case $action in
listen) perl -MIO::Socket::IP -MIO::Select -e '
	my ($port, $address, $token) = @ARGV;
	my @local = (LocalHost => $address, GetAddrInfoFlags => 0);
	my $udp = IO::Socket::IP->new(@local, LocalPort => $port, Proto => "udp") or die "$@\n";
	my $tcp = IO::Socket::IP->new(@local, LocalPort => $port + 1, Listen => 128, ReuseAddr => 1) or die "$@\n";
	$0 = "selfware-probe";
	if (my $pid = fork // die "$!\n") { print $pid; exit }
	open $_, "+<", "/dev/null" for *STDIN, *STDOUT, *STDERR;
	$SIG{PIPE} = "IGNORE";
	alarm 120;
	while (my ($ready) = IO::Select->new($udp, $tcp)->can_read) {
		if ($ready == $udp) { $udp->recv(my $request, 1) and $udp->send($token) }
		elsif (my $client = $tcp->accept) { print $client $token }
	}' "$@" >"$pidfile" ;;
connect) perl -MIO::Socket::IP -MIO::Select -e '
	my ($port, $address, $token, @targets) = @ARGV;
	sub probe {
		my ($target, $number, $protocol) = @_;
		my $fail = sub { print "$target, port $number/$protocol: @_\n"; exit };
		$SIG{ALRM} = sub { $fail->("no answer") };
		alarm 5;
		my $socket = IO::Socket::IP->new(LocalHost => $address, GetAddrInfoFlags => 0,
			PeerHost => $target, PeerPort => $number, Proto => $protocol) or $fail->($@);
		do { $socket->send($token) if $protocol eq "udp" } until IO::Select->new($socket)->can_read(1);
		defined $socket->recv(my $answer, 100) or $fail->($!);
		$answer eq $token or $fail->("another program answers");
	}
	for my $target (@targets) {
		next if fork // die "$!\n";
		probe($target, $port + 1, "tcp");
		probe($target, $port, "udp");
		exit;
	}
	while (wait > 0) { die "a probe has crashed\n" if $? }' "$@" ;;
esac
