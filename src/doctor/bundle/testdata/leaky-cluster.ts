/** A cluster and a host that have one credential in every place where people put one. */
import { crashingPod, created, named, type Scene } from './planted.js'

const base64 = (text: string) => Buffer.from(text).toString('base64')

function containerWith(secret: string) {
  const inUrl = encodeURIComponent(secret)
  const variables = {
    SECRET_KEY_BASE: secret,
    X: secret,
    DB_HOST: secret,
    DATABASE_URL: `postgres://shop:${inUrl}@db:5432/shop?sslpassword=${inUrl}`,
    CACHE_URL: `redis://:${secret}@db:5432`,
    SENTRY_DSN: `https://${inUrl}@o1.ingest.example.com/1`,
    SLACK_URL: `https://hooks.example.com/services/T0/B0/${inUrl}`,
    JDBC: `jdbc:sqlserver://db;user=sa;password=${secret}`,
    JAVA_OPTS: `-Xmx512m -Dtrust=${secret}`,
    ENCODED: base64(secret),
    JOINED: `$(X)${secret}`,
  }
  const httpGet = { port: 8080, path: `/healthz?k=${inUrl}`, httpHeaders: [{ name: 'X-Check', value: secret }] }
  return {
    env: Object.entries(variables).map(([name, value]) => ({ name, value })),
    envFrom: [{ configMapRef: { name: 'settings' } }],
    command: ['sh', '-c', `curl -u bob:${secret} https://db/${inUrl} && exec app '${secret}'`],
    args: [secret, `-p${secret}`, '-a', secret, `--login=${secret}`, '--with', secret, `k=${secret}`],
    readinessProbe: { httpGet },
    livenessProbe: { exec: { command: ['redis-cli', '-a', secret, 'ping'] } },
    startupProbe: { httpGet: { port: 8080, path: `/hook/${inUrl}` } },
    lifecycle: { postStart: { exec: { command: ['login', secret] } }, preStop: { httpGet } },
  }
}

function objectsWith(secret: string): Scene['objects'] {
  const inUrl = encodeURIComponent(secret)
  const container = containerWith(secret)
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(container), note: secret }
  const volumes = [
    { name: 'csi', csi: { driver: 'smb', volumeAttributes: { name: secret } } },
    { name: 'flex', flexVolume: { driver: 'cifs', options: { key: secret } } },
    { name: 'git', gitRepo: { repository: `https://${inUrl}@git.example.com/shop` } },
  ]
  const others = { initContainers: [{ name: 'init', image: 'app:1', ...container }], volumes }
  const ephemeralContainers = [{ name: 'debug', image: `bob:${secret}@registry.example.com/tools`, ...container }]
  const managedFields = [{ manager: 'kubectl', time: created, fieldsV1: { 'f:spec': { [`v:"${secret}"`]: {} } } }]
  const metadata = { annotations, managedFields, labels: { app: 'web', build: secret } }
  const pod = crashingPod('web', container, { spec: { ...others, ephemeralContainers }, metadata, message: `login as ${secret} failed` })
  const template = { metadata: { labels: { app: 'web' }, annotations }, spec: pod.spec }
  const workload = [named('web', { spec: { replicas: 1, selector: { matchLabels: { app: 'web' } }, template } }, { annotations })]
  const url = `https://bob:${inUrl}@hooks.example.com/${inUrl}?k=${inUrl}`
  const webhooks = [named('hook', { webhooks: [{ name: 'a.example.com', clientConfig: { url, caBundle: base64(secret) }, matchConditions: [{ name: 'a', expression: `"${secret}"` }] }] })]
  const schema = { openAPIV3Schema: { properties: { name: { default: secret, type: secret } } } }
  const conditions = [{ type: 'Established', status: 'True', message: `called ${url}` }]
  const versions = [{ name: 'v1', served: true, storage: true, schema }]
  const corefile = `.:53 {\n  # ${secret}\n  route53 example.com {\n    aws_access_key id ${secret}\n  }\n}\n`
  const system = { namespace: 'kube-system' }
  const dns = { containers: [{ name: 'coredns', image: 'coredns:1', args: ['-conf', '/etc/coredns/Corefile', secret], volumeMounts: [{ name: 'config', mountPath: '/etc/coredns' }] }], volumes: [{ name: 'config', configMap: { name: 'coredns' } }] }
  return {
    pods: [pod],
    deployments: [...workload, named('coredns', { spec: { selector: {}, template: { spec: dns } } }, system)],
    replicasets: workload,
    statefulsets: workload,
    daemonsets: workload,
    jobs: [named('job', { spec: { template } })],
    cronjobs: [named('cron', { spec: { schedule: '* * * * *', jobTemplate: { spec: { template } } } })],
    services: [named('db', { spec: { clusterIP: '10.96.0.9', ports: [{ port: 5432 }] } }, { annotations })],
    configmaps: [
      named('settings', { data: { a: secret, API_URL: url, 'app.ini': `[db]\nname = ${secret}\nhost: ${secret}\n` }, binaryData: { b: base64(secret) } }),
      named('coredns', { data: { Corefile: corefile } }, system),
      named('kubeadm-config', { data: { ClusterConfiguration: `apiServer:\n  extraArgs:\n  - name: oidc-x\n    value: ${secret}\n` } }, system),
    ],
    secrets: [named('db', { data: { a: base64(secret) } }, { annotations, deletionTimestamp: created, finalizers: ['example.com/a'] })],
    events: [named('a', { involvedObject: { kind: 'Pod', namespace: 'shop', name: 'web', fieldPath: 'spec.containers{main}' }, reason: 'Unhealthy', lastTimestamp: created, message: `Readiness probe failed: Get "${url}": bad login ${secret}` })],
    ingresses: [named('web', { spec: { rules: [{ http: { paths: [{ path: `/bot/${inUrl}`, backend: { service: { name: 'db', port: { number: 5432 } } } }] } }] } }, { annotations })],
    storageclasses: [named('fast', { provisioner: 'smb', parameters: { restuserkey: secret, type: secret }, mountOptions: [`pw=${secret}`] })],
    persistentvolumeclaims: [named('data', { spec: { storageClassName: 'fast' }, status: { phase: 'Pending' } })],
    persistentvolumes: [named('data', { spec: { csi: { driver: 'smb', volumeHandle: secret, volumeAttributes: { host: secret } } } })],
    validatingwebhookconfigurations: webhooks,
    mutatingwebhookconfigurations: webhooks,
    customresourcedefinitions: [named('widgets.example.com', { spec: { group: 'example.com', names: { plural: 'widgets', kind: 'Widget' }, versions, conversion: { strategy: 'Webhook', webhook: { clientConfig: { url } } } }, status: { conditions } })],
    widgets: [named('a', { spec: { name: secret, pin: Number(secret) } }, { annotations })],
    httproutes: [named('web', { spec: { rules: [{ filters: [{ requestHeaderModifier: { set: [{ name: 'X-Key', value: secret }] } }] }] } })],
  }
}

function hostWith(secret: string): Scene['host'] {
  const inUrl = encodeURIComponent(secret)
  const quoted = JSON.stringify(secret)
  const manifest = (name: string, container: object) =>
    JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'kube-system' }, spec: { containers: [{ name, image: 'a:1', ...container }] } }, null, 1)
  const flags = [`--oidc-x=${secret}`, `--etcd-servers=https://bob:${inUrl}@10.0.0.1:2379`, '--secure-port=6443']
  const proxy = `HTTPS_PROXY=http://bob:${inUrl}@proxy:3128`
  const { env, args, command } = containerWith(secret)
  const toml = `[plugins.cri.registry.configs."r.example.com".auth]\n  auth = "${base64(`bob:${secret}`)}"\n  identity = ${quoted}\n`
  const unit = `LoadState=loaded\nActiveState=activating\nSubState=auto-restart\nMainPID=0\nInvocationID=a1\nFragmentPath=/etc/systemd/system/kubelet.service
Environment=${proxy} A=${secret}\nEnvironmentFiles=/etc/default/kubelet (ignore_errors=yes)
ExecStart={ path=/usr/bin/kubelet ; argv[]=/usr/bin/kubelet --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml --manifest-url-header=X-Key:${secret} ; ignore_errors=no }`
  return {
    files: {
      '/etc/kubernetes/manifests/kube-apiserver.yaml': manifest('kube-apiserver', { command: ['kube-apiserver', ...flags], env }),
      '/etc/kubernetes/manifests/backup.json': manifest('backup', { env, args, command }),
      '/etc/kubernetes/manifests/broken.yaml': `kind: Pod\n  value: ${secret}\n\t- ${secret}`,
      '/etc/systemd/system/kubelet.service': `[Service]\n# ${secret}\nEnvironment="${proxy}"\nExecStartPre=/usr/bin/login ${secret}\n`,
      '/etc/default/kubelet': `${proxy}\nLICENSE=${secret}\n`,
      '/etc/etcd/etcd.env': `ETCD_ROOT=root:${secret}\nARGS=--discovery=https://discovery.example.com/${inUrl}\n`,
      '/var/lib/kubelet/config.yaml': `apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nauthentication: {x509: {clientCAFile: /etc/kubernetes/pki/ca.crt}}\nstaticPodURLHeader:\n  X-Key: [${quoted}]\n`,
      '/etc/kubernetes/kubelet.conf': `clusters:\n- name: a\n  cluster: {server: "https://10.0.0.1:6443", proxy-url: "http://bob:${inUrl}@proxy"}\nusers:\n- name: a\n  user:\n    exec: {command: login, args: [${quoted}]}\n`,
      '/etc/kubernetes/pki/ca.crt': `${secret}\n-----BEGIN CERTIFICATE-----\n${base64(secret)}\n-----END CERTIFICATE-----\n`,
    },
    programs: {
      'show kubelet': unit,
      'test -': '',
      journalctl: `E0101 00:00:00.000000 7 run.go:74] "command failed" err="cannot log in with ${secret} at https://r.example.com/v2/?k=${inUrl}"`,
      'containerd config dump': toml,
      curl: `HTTP/2 403\nset-cookie: a=${secret}`,
      'iptables-save': `*filter\n-A INPUT -m comment --comment ${quoted} -j ACCEPT\nCOMMIT\n`,
    },
  }
}

export function leakyCluster(secret: string): Scene {
  const inUrl = encodeURIComponent(secret)
  const log = [secret, `using ${secret}`, `{"level":"info","config":{"a":${JSON.stringify(secret)}}}`, `GET /reset/${inUrl}?k=${inUrl} 200`, `Authorization: Custom ${base64(secret)}`, `error: cannot connect as bob:${secret}@db:5432, connection refused (${secret})`]
  const node = named('cp-1', { spec: { podCIDR: '10.244.0.0/24' }, status: { nodeInfo: { containerRuntimeVersion: 'containerd://2' }, conditions: [{ type: 'Ready', status: 'True' }] } })
  return {
    server: `https://bob:${inUrl}@127.0.0.1:1/${inUrl}`,
    objects: { ...objectsWith(secret), nodes: [node] },
    log: log.join('\n'),
    replies: { '/readyz': { status: 500, text: `[-]etcd failed: ${secret}` } },
    host: hostWith(secret),
  }
}
