# Sends the requests of /etc/visitors/plan in a loop. It stands in for clients outside the cluster, so it does not log their errors.
use v5.36;
$| = 1;
$SIG{PIPE} = 'IGNORE';
$SIG{ALRM} = sub { die "timed out\n" };
my %addresses;

sub send_request ($host, $port, $hex) {
  alarm 1;
  my $response = eval {
    $addresses{$host} //= gethostbyname $host or die;
    socket my $socket, 2, 1, 0 or die;
    connect $socket, pack('S n a4 x8', 2, $port, $addresses{$host}) or die;
    syswrite $socket, pack 'H*', $hex;
    join '', <$socket>;
  };
  alarm 0;
  return $response // '';
}

open my $file, '<', '/etc/visitors/plan' or die "Can't open the plan: $!";
my @plan = map { [split] } <$file>;
select undef, undef, undef, 0.2 until send_request($plan[0]->@*) =~ /^\S+ 200/;
# The first round has no pauses, so that the servers' logs have a history.
for (my $round = 1; ; $round++) {
  for my $request (@plan) {
    send_request(@$request);
    select undef, undef, undef, 0.1 if $round > 1;
  }
  say "finished round $round";
}
