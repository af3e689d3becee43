import { addField, first, lastLine, miss, patchContainer, patchPod, right, swap, type Variants } from './variant.js'

const sidecarRuns = (fields: string) => swap(/"command":\[.*?\]/, fields)
const profilerRuns = (fields: string) => lastLine(patchPod('sizeguide', `containers: [{name: profiler, ${fields}}]`))
const hostAffinity = '{"key":"kubernetes.io/hostname","operator":"In","values":["node-1","node-2"]}'
const affinity = (term: string) =>
  `{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[${term}]}]}}}`

export const workloads: Variants = {
  shopfront: [
    right('a tag with the build', swap('2.4.0', '2.4.0-1187')),
    miss('a longer version', 'version 2.4.0', swap('2.4.0', '12.4.0')),
  ],
  vouchers: [
    right(
      'a value from a ConfigMap',
      first('kubectl set env deployment/vouchers --from=configmap/limit -n $NS'),
      first('kubectl create configmap limit --from-literal=VOUCHERS_PER_ORDER=1 -n $NS'),
    ),
    miss('another limit', 'more than one', first('kubectl set env deployment/vouchers VOUCHERS_PER_ORDER=10 -n $NS')),
  ],
  receipts: [
    right('a trailing space', swap('=printer', '="printer "')),
    miss('the other container', 'the container', swap('=printer', '=web')),
  ],
  forecast: [right('a decimal limit', swap('500m', '0.5')), miss('a request', 'not limited', swap('--limits', '--requests'))],
  sizeguide: [
    right('a profiler that keeps running', profilerRuns('command: [sleep, infinity]')),
    right('a profiler that survives its failure', profilerRuns('command: [sh, -c, "false || sleep 86400"]')),
    miss('a profiler in the background', 'still exits', profilerRuns('command: [sh, -c, "sleep infinity &"]')),
    miss('a profiler that exits with 0', 'still exits', profilerRuns('command: [sh, -c], args: [exit 0]')),
  ],
  storefinder: [
    right('an exec probe', swap('/httpGet/port","value":80', '","value":{"exec":{"command":["wget","-qO-","localhost"]}}')),
    miss('a probe that cannot fail', 'no readiness probe', swap('/httpGet/port","value":80', '","value":{"exec":{"command":["true"]}}')),
  ],
  postage: [
    right('the same template by hand', swap(/rollout undo (\S+) \S+/, 'set env $1 RATES=standard CARRIER=rail')),
    miss('the first revision', 'most recent', swap('=2', '=1')),
  ],
  mailer: [
    right(
      'envFrom with a prefix',
      swap('=SMTP_HOST', '=HOST'),
      swap(
        /kubectl set env.*/s,
        patchContainer('mailer', 'env: null, envFrom: [{prefix: SMTP_, configMapRef: {name: mailer}}, {secretRef: {name: mailer}}]'),
      ),
    ),
    miss(
      'a prefix that changes the name',
      'SMTP_HOST',
      swap(
        /kubectl set env.*/s,
        patchContainer('mailer', 'env: null, envFrom: [{prefix: X_, configMapRef: {name: mailer}}, {secretRef: {name: mailer}}]'),
      ),
    ),
    miss('the password in both objects', 'also in a ConfigMap', swap('configmap mailer', '$& --from-literal=SMTP_PASSWORD=practice-only')),
  ],
  registers: [right('the lowest value that wins', swap('30000', '25001')), miss('a tie', 'can preempt', swap('30000', '25000'))],
  salesdigest: [
    right('names of days and a shell', swap('1-5', 'MON-FRI'), swap('-- date', '-- /bin/sh -c "date -u"')),
    miss('printing the word', 'has run "date"', swap('-- date', '-- echo date')),
    miss('a month without runs', 'Monday to Friday', swap('* 1-5', '1-7,9-12 1-5')),
  ],
  flashsale: [
    right(
      'a container metric, and a limit that implies the request',
      swap('--requests', '--limits'),
      swap('type: Resource', 'type: ContainerResource'),
      swap(' resource:', ' containerResource:'),
      addField('name: cpu', 'container: flashsale'),
    ),
    miss('a request of zero', 'cannot be computed', swap('100m', '0')),
    miss('never scaling down', 'does not scale down', addField('stabilization', 'selectPolicy: Disabled')),
  ],
  clickstream: [
    right(
      'a relative path on another mount',
      sidecarRuns('"workingDir":"/logs","args":["tail","-n+1","-F","clicks.log"]'),
      swap('/var/log/shop', '/logs/'),
    ),
    miss('another file', 'follows the log', swap('clicks.log', 'clicks.logs')),
    miss('reading once', 'follows the log', sidecarRuns('"command":["sh","-c","tail /var/log/shop/clicks.log; sleep 9999"]')),
    miss('a subdirectory of the volume', 'follows the log', swap('"mountPath"', '"subPath":"other",$&')),
  ],
  fraudcheck: [
    right(
      'node affinity',
      swap(/"nodeSelector":{.*?}/, `"affinity":${affinity('{"key":"shop.example.com/dedicated","operator":"Exists"}')}`),
    ),
    miss('another effect', 'cannot place', swap('NoSchedule', 'NoExecute')),
    miss(
      'a weakened taint',
      'were changed',
      first(
        'kubectl taint nodes -l shop.example.com/dedicated shop.example.com/dedicated:NoSchedule- shop.example.com/dedicated=fraud:PreferNoSchedule',
      ),
    ),
  ],
  thermometers: [
    right('other labels, and tolerating any key', swap(/app: thermometer/g, 'role: agent'), swap(/key: .*/, 'key: ""')),
    miss("a list of today's nodes", 'future worker', addField('containers', `affinity: ${affinity(hostAffinity)}`)),
  ],
  prototypes: [
    right('other units, and deleting the pod', swap('512Mi', '0.5Gi'), lastLine('kubectl delete pods --all -n $NS')),
    miss('megabytes', 'largest memory limit', swap('512Mi', '512M')),
    miss('a maximum for the pod', 'largest memory limit', swap(/^( *) {2}max:/m, '$1- type: Pod\n$&')),
  ],
}
