import { expect, test } from 'vitest'
import { canBeCredential, credentialsInSetting, namesCredential } from './named-credentials.js'

const words = (text: string): string[] => text.split(/\s+/)

test.each(
  words(`DB_PASSWORD passwd --password PASSPHRASE pass-phrase clientSecret API_TOKEN credential credentials PASS db.pass DBPASS PGPASS
  rootPw MYSQL_PWD PIN wifi-psk APIKEY X-Api-Key APP_KEY masterKey PASSWORD_2 TOKEN12`),
)('%s names a credential', (name) => expect(namesCredential(name)).toBe(true))

test.each(words('PASSWORD_FILE TOKEN_TTL secretName BYPASS SPIN key topologyKey AUTH_MODE'))('%s does not', (name) =>
  expect(namesCredential(name)).toBe(false),
)

test.each(['', ' ', 'true', 'False\n', 'null', '$PASS', '$(PASS)', '${PASS}', '{{ .Values.a }}', '{\n}', '/etc/db/password'])(
  '%j only switches or refers to a credential',
  (value) => expect(canBeCredential(value)).toBe(false),
)

test.each(['admin', '1', 'untrue', 'true1', '$2y$10$x', '/k3Jd/Qw8'])('%j can be a credential', (value) =>
  expect(canBeCredential(value)).toBe(true),
)

test.each([
  ['PIN=root run', ['root']],
  ['a=b PIN=root;c', ['root']],
  ['pin = root', ['root']],
  ['pin = "open the gate" a', ['open the gate']],
  ["PIN='open gate'", ['open gate']],
  ['run --password root --a', ['root']],
  ['run --password --verbose', []],
  ['a:\n  - pin: root\n    b: c', ['root']],
  ['pin: "open gate" # a', ['open gate']],
  ['pin: the number to use', []],
  ['enter the pin: root', []],
  ['amqp://app:root@queue:5672', ['root']],
  ['app:root@tcp(db)/shop', ['root']],
  ['mysql -proot', ['root']],
  ['PIN=$(cat file) PSK=$KEY', []],
  ['PIN=', []],
  ['PIN_FILE=root', []],
])('the credentials in %j are %j', (text, expected) => {
  expect([...new Set(credentialsInSetting(text).map((span) => text.slice(...span)))]).toEqual(expected)
})
