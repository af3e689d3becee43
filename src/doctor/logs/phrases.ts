/**
 * The one table of phrases by which the doctor recognizes errors in the logs of applications. A bundle keeps a word of these phrases only
 * if credentials/vocabulary.json has it.
 */

/** Returns a pattern that matches any of the patterns, in any case. */
export const anyOf = (...patterns: readonly RegExp[]): RegExp => new RegExp(patterns.map(({ source }) => source).join('|'), 'i')

/** The first kind that matches a line counts, so specific reasons precede general ones such as "could not connect". */
export const phrases = {
  /** No DNS server responded. */
  'dns-unreachable': anyOf(
    /failure (?:in name resolution|resolving)|EAI_AGAIN|servers could be reached|server misbehaving|lookup \S+(?: on \S+)?: .*(?:timeout|refused)/,
    /Error -3 connecting|server host '[^']+' \(-3\)|resolving timed out|could not be resolved \(110|could not contact DNS/,
  ),
  /** DNS does not know the name, or the program does not report why a lookup failed. */
  'unknown-host': anyOf(
    /no such host|failed to lookup address|\bENOTFOUND|NXDOMAIN|bad address|unknown ?host|unknown (?:\w+ )?server host|host not found|could not translate host/,
    /(?:not|n't|to) resolve (?:host|address|['‘])|server can't find|service not known|name does not resolve|Error -2 connecting/,
    /no address associated|getaddrinfo (?:for \S+ )?failed|UnresolvedAddress|(?:DNS|name) resolution failed|produced zero addresses/,
  ),
  'address-in-use': /address (?:already )?in use|EADDRINUSE|port \d+ (?:is|was) already in use/i,
  'too-many-connections': anyOf(
    /too many (?:connections|clients)|max number of clients|remaining connection slots/,
    /(?:exceeded the|more than) 'max_user_connections'/,
  ),
  'read-only-files': /read-only (?:file ?system|directory)|\bEROFS\b/i,
  /** A database rejects writes. */
  'read-only': /read.only (?:transaction|replica|option)|READONLY You|NotWritablePrimary/i,
  'disk-full': /no space left|ENOSPC|disk (?:is )?full|table '[^']+' is full/i,
  'login-rejected': anyOf(
    /NOAUTH|WRONGPASS|\bAUTH (?:failed|<password>)|unauthori[sz]ed|unauthenticated|access denied for|(?:status|code|error|HTTP)\W{1,3}401\b/,
    /(?:authentication|login) ?(?:fail|error|required)|(?:not|to) authenticate|(?:invalid|wrong|bad|incorrect|no) (?:username-)?(?:password|credentials)/,
  ),
  'untrusted-certificate': anyOf(
    /x509: |certificate.verify.failed|(?:error|problem|failed)\b.{0,60}self.signed.cert|signed.cert\w*.in.(?:cert|chain)|PKIX path|valid certification path|SSL certificate problem/,
    /unable to verify the first cert|certificate .*is not trusted|unable to get (?:local )?issuer cert|signed by unknown authority/,
    /certificate has expired|CertificateExpired|match certificate's altnames|no subject alternative|certificate verification failed/,
    /tls: expired certificate|certificate is valid for|does not match any of DNSNames/,
  ),
  /** A proxy or a client library knows no working server. */
  'no-backend':
    /no (?:live|healthy) upstream|no (?:servers?|instances?|endpoints?) available|not contain an instance|any active endpoint|<NOSRV>.* 503 /i,
  'connection-refused': /conn(?:ection)? ?refused|actively refused|: refused|connection to (?:the server )?\S+ (?:was )?refused/i,
  /** A setting such as "timeout=30s" is no error. */
  'connection-timeout': /timed ?out|time-?out(?!\w*=\d|\w*"?(?: ?[=:] ?| is | set to )"?\d+[a-z]*(?![\w.]))|deadline.?exceeded/i,
  'no-route': /no route to|unreachable|E(?:HOST|NET)UNREACH/i,
  'permission-denied': /permission denied|\bEACCES\b|not writable|AccessDeniedException|access to the path \S+ is denied/i,
  'missing-file': /no such file|\bENOENT\b|cannot find module|unable to access jarfile/i,
  /** Many programs insert their initial data on every start. */
  'already-exists': /already exists?\b|duplicate (?:key|entry)/i,
  'connection-failed': anyOf(
    /(?:can't|cannot|could ?n[o']t|(?:failed|unable|not possible) to) ?(?:connect|reach)|not be established|connection (?:attempt )?failed/,
    /ConnectException|communications link failure|fetch failed| 503 \d+ - - SC/,
  ),
  /** A server accepted the connection, and then failed the request. */
  'server-error': anyOf(
    /(?:HTTP\S*|status\w*|code|error|returned|answered|responded with)\W{1,3}5\d\d\b|" 5\d\d |\b5\d\d (?:internal|server|bad gateway)/,
    /unavailable(?![\w"]*[=:] ?\d+\b(?!\.))|connection reset|ECONNRESET|prematurely closed/,
  ),
  /** A program reads the variable that the kubelet sets for a Service, such as WEB_PORT=tcp://10.96.0.7:80, as its own setting. */
  'url-as-port': anyOf(
    /(?:invalid|pars(?:e|ing)|convert|number|integer|numeric|not a valid|\blisten\b).{0,200}tcp:?\/{2,3}[\d.]{7,15}:\d/,
    /tcp:\/\/[\d.]{7,15}:\d.{0,120}(?:invalid|pars(?:e|ing)|number|integer|numeric|not a valid|too many colons|\bint\b)/,
  ),
  /** The API server denies a request. An older client reports only the verb and the resource of a watch. */
  'request-forbidden': /\bUser \W{0,8}[\w:.@/-]{1,200}\W{0,8} cannot \w+ |\bunknown \((?:get|list|post|put|patch|delete) [a-z]/i,
  /** The API server does not serve a kind. */
  'unknown-api': anyOf(
    /no matches for (?:kind|\S+, Resource=)|server could not find the requested resource|doesn't have a resource type/,
    // Since v1.38, Go clients print the API server's own message, which any other Go server also sends.
    /(?:(?:list|watch) \*?v\d\w*\.\w+|from server \(NotFound\)[^\n]{0,200}): 404 page not found/,
    /ensure CRDs are installed|customresourcedefinitions?\S* \S+ not found/,
  ),
  /** The kernel demands root or a capability. */
  'not-permitted':
    /operation not permitted|\bEPERM\b|must be (?:run as )?root|are you root|need to be root|(?:requires?|needs?) root priv/i,
  'wrong-architecture': /exec format error|cannot execute binary file|invalid ELF header|wrong ELF class/i,
  'missing-program': /executable file (?:\S+ )?not found|: command not found|sh: (?:(?:line )?\d+: |exec: ){0,3}\S+: not found/i,
  'missing-library': anyOf(
    /error (?:while )?loading shared librar|version .GLIBC\S+ not found|error relocating|cannot open shared object/,
    /No module named|could not find or load main class|ClassNotFoundException|NoClassDefFoundError/,
  ),
  'out-of-memory': /\bout of memory|\bOutOfMemory(?:Error|Exception)(?::|$)|cannot allocate memory|\bENOMEM\b|insufficient memory for the/i,
  'too-many-files':
    /too many open files|\bE[MN]FILE\b|(?:limit|number) (?:for number |on the number )?of (?:file watchers|inotify)|inotify \w+ limit/i,
  'too-many-processes': anyOf(
    /(?:unable to|can't|cannot|failed to) (?:create|start) (?:a )?(?:new )?(?:native |OS )?thread|pthread_create failed/,
    /fork\b.{0,200}resource temporarily unavailable|(?:can't|cannot) fork/,
  ),
  /** One side of a connection uses TLS, and the other does not. */
  'other-protocol': anyOf(
    /HTTP response to HTTPS client|HTTP request (?:was sent )?to (?:an )?HTTPS|first record does not look like a TLS/,
    /wrong.version.number|not an SSL\/TLS record|unrecognized SSL message|malformed HTTP response "\\+x15/,
  ),
} as const satisfies Record<string, RegExp>

/** Matches routine cleanup that is described with a word of an error: the expiry of an idle resource, and garbage collection. */
export const housekeeping = anyOf(
  /\b(?:clos|evict|reap|remov|expir|dropp|disconnect)(?:ing|ed)\b[\w :,]{1,40}\b(?:idle|inactiv|keep-?alive)[\w :,]{0,40}(?:timeout|timed out)/,
  /unreachable (?:loose )?(?:objects?|blocks?|bytes|memory|code)\b/,
)

/** Matches the words that errors commonly have. */
export const errorPattern =
  /error|fatal|panic|exception|fail|invalid|unknown|unrecognized|denied|refused|cannot|can't|could not|unable|unbound|no such|not (?:found|set|defined|exist|permitted|allowed)|required|missing|read-only|out of memory|no space|timed out|timeout|unreachable/i

/** Matches an error after which the program tries again. */
export const retry = /\b(?:retry|retrying|attempt(?!s| failed)|requeu|reconnecting|try again)/i

/** Matches a service that knows the caller, and denies its request. */
export const notAuthorized = /not authorized|authorization fail|access ?denied/i
