/** A cluster and a host with credentials in the formats of common applications. Each credential occurs in one place. */
import { crashingPod, created, named, type Scene } from './planted.js'

export function thirdPartyCluster(): { readonly scene: Scene; readonly credentials: readonly string[] } {
  const credentials: string[] = []
  const c = (credential: string) => (credentials.push(credential), credential)
  const variables = {
    KAFKA_JAAS: `org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="${c('kiwi-lantern')}";`,
    MONGO_URI: `mongodb://a:${c('Zx,9"q w')}@db-0.db:27017,db-1.db:27017/shop`,
    AMQP_URL: `amqp://db:${c('48151')}/x@db`,
    MYSQL_DSN: `root:${c('60221')}@tcp(db:3306)/shop`,
    ORACLE: `scott/${c('tiger88')}@db:1521`,
    AZURE: `AccountName=a;AccountKey=${c('Eby8vdM02xNOcqFlqUwJPLlm==')};EndpointSuffix=core.windows.net`,
    OTEL_EXPORTER_OTLP_HEADERS: `x-team=${c('hcaik01jq')}`,
    WEBHOOK_ENDPOINT: `${c('eo7k2m9p')}.m.pipedream.net`,
    LICENSE_URI: `${c('lic7731x')}://db`,
    JDBC_URL: `jdbc:oracle:thin:scott:${c('wombat5')}://db`,
    DOOR_CODE: c('8426'),
    TEMPLATE: `x$(${c('QZKXW9')})y`,
  }
  const args = [`--${c('mellon-friend')}`, '-U', `sa%${c('Fjord!2')}`, `-Dcom.sun.pin=${c('90210')}`, `$${c('GOLDEN_EAGLE')}`, `${c('tk81zq')}://db/`]
  const script = `until mysql -h db -p${c('sakila9')}; do echo ${c('orchid')} | login; done`
  const log = [
    `Generated admin login: ${c('vT7-kq2-Lm9')}`,
    `Using generated security code ${c('78fa095d-3f4c-48b1-ad50-e24c31d5cf35')}`,
    `root@db:${c('19840')} was denied`,
    `otp sent: ${c('482 913')}`,
    `card ${c('4242-4242-4242-4242')} declined`,
    `mnemonic ${c('legal winner thank year wave sausage')}`,
    `Cookie: sid=${c('s%3Aq8Zk.Lw0')}; theme=dark`,
    `INSERT INTO users VALUES ('a', '${c('monkey12')}')`,
    `<login key="${c('Xml9Pw')}"/>`,
    `invalid argument "--${c('shibboleth')}"`,
    `login john.doe:${c('27182')} failed`,
    `key ${c('1234:5678:9abc:def0:1111:2222:3333:4444:5555')}`,
    `\u001b[31m${c('ansi7Red')}\u001b[0m`,
    `panic: ${c('HollowMoon')}Error`,
    `pin ${c('7355608s')} and ${c('918273645Ki')}`,
    `error: getaddrinfo ENOTFOUND ${c('sw0rd9')}@db, login ${c('passwort')} is invalid`,
  ]
  const pod = crashingPod(
    'web',
    {
      env: Object.entries(variables).map(([name, value]) => ({ name, value })),
      envFrom: [{ configMapRef: { name: 'files' } }],
      args,
      workingDir: `/shop/${c('wd5ecret')}`,
      readinessProbe: { grpc: { port: 80, service: c('grpcT0ken') } },
      livenessProbe: { httpGet: { port: 80, host: `a:${c('probeHost7')}@db`, path: `/live;jsessionid=${c('A1B2C3D4E5')}` } },
      securityContext: { windowsOptions: { gmsaCredentialSpec: `{"PluginInput":"${c('gmsa-Vault9')}"}` } },
    },
    {
      spec: {
        initContainers: [{ name: 'init', image: `registry.example.com/t/a:1?k=${c('imgQuery3')}`, command: ['sh', '-c', script] }],
        dnsConfig: { options: [{ name: 'tsig', value: c('dnsOpt1on') }] },
        volumes: [{ name: 'a', rbd: { keyring: c('AQBrbdKey=='), user: 'a', image: 'a' } }, { name: 'b', nfs: { server: 'a', path: `/share/${c('nfsPath8')}` } }],
      },
      metadata: { annotations: { 'kubeadm.kubernetes.io/note': `name: ${c('annot8ed')}`, 'ad.datadoghq.com/web.instances': `[{"host":"${c('ddCheck4')}"}]` } },
    },
  )
  const system = { namespace: 'kube-system' }
  const configmaps = [
    named('files', { data: { '.pgpass': `db:5432:shop:a:${c('pgp4ss')}`, '.netrc': `machine a login b password ${c('netrc77')}`, htpasswd: `a:${c('$apr1$x9$Kq2')}` } }),
    named('coredns-custom', { data: { 'a.server': `tsig {\n  secret a. ${c('NoTCJU+DMqFWywaPyxSijrDEA/eC3nK0xi3AMEZuPVk=')}\n}\nredis {\n  name: ${c('rds-zone-pw')}\n}` } }, system),
  ]
  const objects = {
    pods: [pod, crashingPod('etcd', { name: 'etcd', command: ['etcd', `--initial-cluster-token=${c('etcd-tok-41')}`, `--auth-token=jwt,key=${c('/jw7Key')}`] })],
    services: [named('db', { spec: { clusterIP: '10.96.0.9', ports: [{ port: 5432 }] }, status: { loadBalancer: { ingress: [{ ports: [{ error: c('lbErr0r') }] }] } } })],
    configmaps,
    nodes: [named('cp-1', { spec: { providerID: `vsphere://a:${c('vc3nter')}@vc` }, status: { images: [{ names: [`r/a:${c('nodeImg6')}`] }], conditions: [] } })],
    events: [named('a', { involvedObject: { kind: 'Pod', namespace: 'shop', name: 'web' }, reason: `Failed with ${c('reas0nPw')}`, lastTimestamp: created, message: `MountVolume.SetUp failed: mount -o user=a,pass=${c('cifs#Pw1')} //a/b` })],
    certificatesigningrequests: [named('a', { spec: { signerName: 'a', request: Buffer.from(c('challenge-9x')).toString('base64'), extra: { name: [c('extr4Id')] } } })],
    apiservices: [named('v1.a', { spec: {}, status: { conditions: [{ type: 'Available', status: 'False', message: `bad status from https://a/${c('apiSvcT0k')}: 401` }] } })],
  }
  const files = {
    '/etc/kubernetes/manifests/agent.yaml': `apiVersion: v1\nkind: Pod\nmetadata:\n  name: agent\nspec:\n  containers:\n  - name: a\n    image: a:1\n    args:
    - --server=${c('tunnel-k9x')}\n    - --config\n    - ${c('cfgBlob2')}\n    env:\n    - name: A\n      value: |\n        ${c('blockkey')}: x\n        user: ${c('svcUser9')}\n        mode: ${c('m0dePw')}\n`,
    '/etc/kubernetes/manifests/notes.txt': `${c('rootpw')}: for the console\nvault address = ${c('s.Kq81Lz')}\n`,
    '/etc/systemd/system/etcd.service': `[Service]\nSetCredential=a:${c('sysCred5')}\nEnvironment=BACKUP_ENDPOINT=${c('bk7.s3cr')}\nExecStartPre=/bin/etcdctl --user root:${c('12021')}\n`,
    '/etc/etcd/etcd.env': `RESTIC_REPOSITORY=rest:https://a:${c('r3stic')}@backup/\nUNLOCK_COUNT=${c('66554433')}\n${c('Bare')}=${c('word7')}\n`,
  }
  const programs = { 'show kubelet': `LoadState=loaded\nSubState=running\nExecStart={ path=/bin/kubelet ; argv[]=/bin/kubelet -pw ${c('un1tArg')} ; ignore_errors=no }` }
  return { scene: { objects, log: log.join('\n'), host: { files, programs } }, credentials }
}
