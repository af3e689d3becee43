# Logging, settings and network clients. The image has no Perl modules, so this file uses Linux's socket constants.
use v5.36;
$| = 1;
$SIG{PIPE} = 'IGNORE';
$SIG{ALRM} = sub { die "timed out\n" };

sub record ($level, $message, %fields) {
  my @pairs = map { qq(,"$_":") . ($fields{$_} =~ s/\s+$//r =~ s/(["\\])/\\$1/gr =~ s/\s/ /gr) . '"' } sort keys %fields;
  say '{"ts":', time, qq(,"level":"$level","msg":"$message"), @pairs, '}';
}

sub required ($name) { $ENV{$name} // die "$name is not set" }

sub slurp ($path) {
  open my $file, '<', $path or die "Can't open $path: $!";
  local $/;
  return scalar <$file>;
}

# Returns the result of the work. An error gets the name of the step as a prefix.
sub step ($name, $seconds, $work) {
  alarm $seconds;
  my $result = eval { $work->() };
  alarm 0;
  die "$name: $@" if $@;
  return $result;
}

sub dial ($host, $port) {
  my $address = gethostbyname $host or die "Can't connect to $host:$port (Name or service not known)\n";
  socket my $socket, 2, 1, 0 or die "socket: $!\n";
  local $SIG{ALRM} = sub { die "Can't connect to $host:$port (Connection timed out)\n" };
  connect $socket, pack('S n a4 x8', 2, $port, $address) or die "Can't connect to $host:$port ($!)\n";
  return $socket;
}

sub listener ($endpoint) {
  my ($host, $port) = $endpoint =~ /^(\d+\.\d+\.\d+\.\d+):(\d+)$/ or die "Invalid listen address '$endpoint'";
  socket my $socket, 2, 1, 0 or die "socket: $!";
  setsockopt $socket, 1, 2, 1;
  bind $socket, pack('S n C4 x8', 2, $port, split /\./, $host) or die "Can't listen on $endpoint: $!";
  listen $socket, 64;
  return $socket;
}

sub http ($method, $url, $headers = '', $body = '') {
  my ($host, $port, $path) = $url =~ m{^http://([^:/]+)(?::(\d+))?(/.*)$} or die "Cannot parse URL: '$url'\n";
  my $socket = dial($host, $port // 80);
  syswrite $socket, "$method $path HTTP/1.0\r\nHost: $host\r\n${headers}Content-Length: " . length($body) . "\r\n\r\n$body";
  my ($status) = join('', <$socket>) =~ m{^HTTP/\S+ ([^\r]+)} or die "$method $url: Unexpected end of stream\n";
  die "$method $url: $status\n" if $status !~ /^2/;
}

sub reply ($socket) {
  my ($type, $text) = (<$socket> // '') =~ /^([-+:*\$])(.*)\r/ or die "Error while reading from Redis server\n";
  die "$text\n" if $type eq '-';
  return undef if $text eq '-1';
  return [map { reply($socket) } 1 .. $text] if $type eq '*';
  return $type eq '$' ? <$socket> =~ s/\r\n//r : $text;
}

sub redis ($socket, @words) {
  syswrite $socket, join "\r\n", '*' . @words, (map { ('$' . length, $_) } @words), '';
  return reply($socket);
}

sub broker ($password) {
  my $socket = dial($ENV{BROKER_HOST} // 'localhost', $ENV{BROKER_TCP_PORT} // 6379);
  redis($socket, 'AUTH', $ENV{BROKER_USER} // 'default', $password) if defined $password;
  return $socket;
}

1;
