import { expect, test } from 'vitest'
import { isHarmless, withoutHarmless } from './harmless-values.js'
import { lowercase, random } from './testdata/made-up.js'

test.each([
  ['PG_SSLMODE', 'requierd'],
  ['DB', 'orders2'],
  ['-d', 'orders_prod'],
  ['--charsets', 'utf8mb5'],
  ['dbName2', 'shop2024'],
  ['', '/opt/App/Config'],
  ['', '../App/Config/'],
  ['', 'conf/App.yaml'],
  ['', '30sec'],
  ['', '1h30m'],
  ['', '0.25ms'],
  ['', 'app.yml'],
  ['', '1.24'],
  ['', '2.1-rc12'],
  ['', 'io.k8s.App'],
  ['DRIVER', 'secrets-store'],
  ['', '1.5GiB'],
  ['', 'v2.14.0-rc.1'],
  ['', '10.244.0.0/166'],
  ['', '*/15 10 * *'],
  ['', 'org.postgresql.Drivr'],
  ['', 'shop.web.wsgi:aplication'],
  ['', '-XX:+UseG1GC'],
  ['', '-XX:MaxRAMPercentage=75.0'],
  ['', '-XX:MaxMetaspaceSize=64m'],
])('%s=%s is harmless', (name, value) => {
  expect(isHarmless(name, value)).toBe(true)
})

test.each([
  'DB_PASSWORD',
  'PGPASS',
  'apiKey',
  'APIKEY_2',
  'KEY_OF_SHOP',
  'DB_PW',
  '--login',
  'card.pin',
  'SALT',
  'INVITE_CODE',
  'SITE_ADMIN_12',
  'S3_ACCESS',
  'SLACK_WEBHOOK',
  '',
  'A',
  '-p',
  '--value',
  'note',
  'BACKUP_GPG',
  'UPLOADS',
])('a word under the name %j is not', (name) => {
  expect(isHarmless(name, 'swordfish')).toBe(false)
})

test.each([
  ['GREETING', 'hunter2'],
  ['GREETING', '99887766'],
  ['GREETING', '12345'],
  ['GREETING', '1234qwer'],
  ['GREETING', 'ab7c'],
  ['DB_NAME', ['orders', 'mainwarehouse123'].join('.')],
  ['GREETING', 'bob:plum'],
  ['GREETING', 'purple monkey'],
  ['GREETING', '#plum'],
  ['MODE_OF_SHOP', 'hunter2'],
  ['DB_USER', 'bob:plum'],
  ['DB_USER', 'plum!'],
  ['DB_USER', 'changeme'],
  ['DB_USER', 'top-secret'],
  ['DB_NAME', 'x9Kq2mZ'],
  ['DB_NAME', random(16, lowercase)],
  ['DB_NAME', 'orders-'.repeat(30)],
  ['DB_PASSWORD', '30sec'],
  ['', '/etc/Zq81LmPw7'],
  ['', 'bob.smith:plum'],
  ...['/opt/App', 'App.yaml', '30sec', '1.2.3', '1 2 3', 'org.shop.App', 'main:app', '-XX:+UseG1GC'].flatMap((form) => [
    ['', `!${form}`],
    ['', `${form}!`],
  ]),
])('%s=%s is not', (name = '', value = '') => {
  expect(isHarmless(name, value)).toBe(false)
})

test.each([
  ['postgres://db:5432/orders?sslmode=requierd&k=plum', 'postgres://db:5432/0?sslmode=0&k=plum'],
  ['http://pay/api/v2/chargez', 'http://pay/0'],
  ['Server=db;Database=orders;Pwd=plum', 'Server=db;Database=0;Pwd=plum'],
  ['app --region acme --login plum /opt/App/Run', 'app --region 0 --login plum 0'],
  ['region: "acme"\n"role":  staff', 'region: "0"\n"role":  0'],
  ['curl http://pay/orders failed conf/App.yml', 'curl http://pay/0 failed 0'],
  ['password=plum mode=fast', 'password=plum mode=0'],
])('%j is searched as %j', (value, expected) => {
  expect(withoutHarmless({ name: 'SETTINGS', value })).toBe(expected)
})

test.each([
  { name: 'SETTINGS', value: 'https://chat.example/hooks/plum' },
  { name: 'SETTINGS', value: 'https://chat.example/api/hunter2' },
  { name: 'SETTINGS', value: 'redis://:plum/pear@cache' },
  { name: 'SETTINGS', value: "password='plum mode=pear'" },
  { name: 'SETTINGS', value: 'my 3rd horse' },
  { name: 'SETTINGS', value: 'blue-green falcon shop.plum' },
  { name: 'SETTINGS', value: 'mode=plum=pear' },
  { name: 'SETTINGS', value: 'mode=fast\n'.repeat(2000) },
  { name: 'CREDENTIALS', value: 'mode=plum' },
  { name: 'shop', value: 'plum', owner: 'db-credentials' },
  { name: 'shop', value: 'plum', owner: '.spec.basicAuth' },
  { name: 'shop', value: 'plum', owner: '.spec.authentication.users' },
])('all of setting %# stays private', (setting) => {
  expect(withoutHarmless(setting)).toBe(setting.value)
})

test('the ConfigMap of a service that authenticates has harmless values', () => {
  expect(withoutHarmless({ name: 'region', value: 'acme', owner: 'auth-service' })).toBe('0')
})
