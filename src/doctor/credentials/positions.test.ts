import { expect, test } from 'vitest'
import { clipped, withoutCredentials } from '../objects/text.js'
import { hideCredentials } from './credentials.js'
import { hexDigits, random } from '../redaction/testdata/made-up.js'

const shown = (text: string): string => hideCredentials(text, () => '(hidden)')

function expectHidden(form: string, secret: string): void {
  const [line, expected] = [secret, '(hidden)'].map((each) => `Error: ${form.replace('SECRET', () => each)}`)
  expect([shown(line ?? ''), withoutCredentials(line ?? ''), shown(expected ?? '')]).toEqual([expected, expected, expected])
}

test.each([
  'mysql -uroot -pSECRET -h db',
  "mariadb-dump -h db -p'SECRET' shop",
  `Command '['mysqldump', '-uroot', '-pSECRET', 'shop']' failed`,
  'curl -u deploy:SECRET https://files.example/a',
  'curl -sSfu "deploy:SECRET" files.example',
  'etcdctl --user=root:SECRET get a',
  'command "redis-cli -h cache -a SECRET ping" timed out',
  'hook ([valkey-cli --pass SECRET]) failed',
  '["docker","login","-u","ci","-p","SECRET"]',
  'sh -c \\"helm registry login -p \\"SECRET\\" registry.example\\"',
  'mongosh --host db -p SECRET: exit status 1',
  'sqlcmd -S db -P SECRET',
  'ldapsearch -x -w SECRET',
  'rke2 agent -t SECRET',
  'sshpass -p SECRET ssh backup',
  'sshpass -pSECRET ssh backup',
  'keytool -list -storepass SECRET',
  'openssl pkcs12 -passin pass:SECRET',
  'kubeadm join 10.0.0.1:6443 --certificate-key SECRET --control-plane',
  'vault-agent --client-secret SECRET',
  'redis-server --requirepass SECRET',
  'cannot send AUTH SECRET',
  'cannot send AUTH default SECRET',
  "ERR unknown command 'AUTH', with args beginning with: 'SECRET'",
  'ERR unknown command `auth`, with args beginning with: `app`, `SECRET`',
  "{ command: { name: 'auth', args: [ 'app', 'SECRET' ] } }",
  "ALTER ROLE app PASSWORD 'SECRET' VALID",
  "CREATE USER app IDENTIFIED WITH caching_sha2_password BY 'SECRET'",
  'PlainLoginModule required username="app" password="SECRET";',
  "{ host: 'db', apiKey: 'SECRET' }",
  'db.password: SECRET',
  'GET /a.tgz?X-Amz-Expires=300&X-Amz-Signature=SECRET&a=1',
  'GET /a.tgz?sv=2024\\u0026sig=SECRET',
  'SharedAccessKeyName=Root;SharedAccessKey=SECRET;EntityPath=orders',
])('%s loses its password and nothing else', (form) => {
  for (const secret of ['swordfish', 'Tr0ub4dor#3']) expectHidden(form, secret)
})

test.each([
  ["mysql -p'SECRET' shop", 'two words'],
  ['redis-cli -a SECRET', '$ECRET!'],
  ['redis-cli -a SECRET', '*plum*'],
  ['redis-cli -a SECRET', '<plum>7'],
  ['redis-cli -a SECRET', 'plumTOKEN'],
  ['redis-cli -a SECRET', 'TOKEN7'],
  ['redis-cli -a SECRET', 'MASKED7'],
  ['AUTH SECRET', 'red7'],
  ['AUTH SECRET', '7red'],
  ['AUTH SECRET', 'pass.word'],
  ['{"message":"password = \\"SECRET\\""}', 'plum'],
  ['cannot run mysql -pSECRET', 'plum'],
  ['Cookie: SECRET', 'theme=dark; sid=plum'],
  ['invalid DSN https://SECRET@errors.example/67', random(32, hexDigits)],
  ['cannot decrypt with the certificate key SECRET', random(64, hexDigits)],
  ['the secret is "SECRET".', '3f2504e0-4f89-11d3-9a0c-0305e82c3301'],
  ['the server rejected SECRET (expired)', random(32)],
  ['the server rejected SECRET.', `${random(14)}/${random(12)}+${random(13)}==`],
  ['the server rejected\\nSECRET', `${random(14)}-${random(15)}`],
  ['GET https://api.example/v1/SECRET/status failed', random(32)],
])('%s loses %s and nothing else', expectHidden)

test.each([
  'mysql -h db -p shop',
  "['mysql', '-p', 'shop']",
  'mysql -h db; mkdir -pv /data',
  'mysql -h db | tar -pxf a',
  'mysql -uroot -p$MYSQL_ROOT_PASSWORD',
  'docker run -p 8080:80 web',
  'redis-cli -h cache -p 6379 ping',
  'curl -u deploy https://files.example',
  'kubectl patch pod web -p {}',
  'redis-cli -a "$(cat /run/login)" ping',
  'redis-cli -a ****** ping',
  'redis-cli -a [REDACTED] ping',
  'redis-cli -a MASKED ping',
  'redis-cli -a $LOGIN_2 ping',
  'redis-cli -a REDIS_PASSWORD.',
  'AUTH rebuffed twice, and AUTH error.',
  'docker login -u ci -a all',
  'cannot sync {"secret":"shop2/db2"} or Secret: shop/db',
  'quorate join --token TOKEN --certificate-key <your key>',
  '--token is required, or --password --verbose',
  'ERR AUTH <password> called without any password',
  'AUTH failed. AUTH succeeded. NOAUTH Authentication required.',
  'cannot get token: x509: certificate has expired',
  'cannot get token: 401 Unauthorized',
  'cannot get token: malformed response',
  'Secret shop/api-token: zebra',
  'no key "password" in secret "db-login-x7k2p"',
  'missing key elasticsearch',
  `slow read of key:"/${random(32, hexDigits)}/health"`,
  'cannot sync secret="shop/db-login", secret=shop/api.tls',
  'Failed to watch *v1.Secret: unknown (get secrets)',
  `container ${random(64, hexDigits)} of pod 3f2504e0-4f89-11d3-9a0c-0305e82c3301 has exited`,
  `RequestId: ${random(32)}, checksum=${random(40)}, sha512-${random(40)}`,
  'AWSElasticLoadBalancingV2Exception in MC_rg-K8s_AKS01_euW2-Prod_V2',
  'no chain KUBE-SVC-NPX46M4PTMTKRN6Y2X7Q',
])('%s has no credential', (line) => {
  expect(shown(line)).toBe(line)
})

test('a quoted log keeps the name of a Secret, but not a value under the same label', () => {
  expect(withoutCredentials('*v1.Secret: unknown, secret="shop/db" secret=a/b#1 client_secret=a/b')).toBe(
    '*v1.Secret: unknown, secret="shop/db" secret=(hidden) client_secret=(hidden)',
  )
})

test.each([
  ['plum7/pear7', 'no plum7, no pear7', 'no (hidden), no (hidden)'],
  ['7plum', 'no 7plum', 'no (hidden)'],
  ['plum', 'no plum, no "plum"', 'no plum, no "(hidden)"'],
])('the password %s turns %j into %j in the same line', (password, rest, expected) => {
  expect(shown(`sshpass -p ${password} ${rest}`)).toBe(`sshpass -p (hidden) ${expected}`)
})

test('a flag for passwords counts only in its programs', () => {
  const line = 'app -a plum -p plum -P plum -w plum -t plum -storepass plum -u bob:plum'

  expect(shown(line)).toBe(line)
})

test('a long word with few capitals is no token', () => {
  expect(shown(`Pod${random(40, hexDigits)}`)).toBe(`Pod${random(40, hexDigits)}`)
})

test('shortening a line does not separate a password from its flag', () => {
  for (let at = 0; at < 200; at += 3)
    expect(clipped(`${'a '.repeat(at)}mysql -h db -pZq7Zq7Zq7${' a'.repeat(200 - at)}`)).not.toMatch(/Zq7/)
})

test('a word that is too long for a pattern is hidden', () => {
  expect(shown(`got ${random(100_000)}`)).toBe('got (hidden)')
})

test('a login after "Basic" and a short field of a Go struct are hidden, but not the words around them', () => {
  expectHidden('sent Basic SECRET to the proxy', btoa('bob:plum'))
  expectHidden('bad config {Host:db User:bob Pass:SECRET Port:5432}', 'plum')
  for (const text of ['basic authentication is off', 'first pass: done', '{Host:db Pass:<nil>}']) expect(shown(text)).toBe(text)
})
