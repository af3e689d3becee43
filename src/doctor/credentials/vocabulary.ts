/**
 * The words that are public whatever the cluster: those of the checks, of Kubernetes' messages and of common errors (vocabulary.json),
 * and the names of flags, feature gates and CoreDNS plugins. If a new check looks for a word in a log, add the word to vocabulary.json.
 */
import { knownPlugins } from '../../dns/plugins/registry.js'
import gates from '../../component-base/features/gates.json' with { type: 'json' }
import apiServerFlags from '../../component-base/flags/data/kube-apiserver.json' with { type: 'json' }
import controllerManagerFlags from '../../component-base/flags/data/kube-controller-manager.json' with { type: 'json' }
import proxyFlags from '../../component-base/flags/data/kube-proxy.json' with { type: 'json' }
import schedulerFlags from '../../component-base/flags/data/kube-scheduler.json' with { type: 'json' }
import kubeletFlags from '../../component-base/flags/data/kubelet.json' with { type: 'json' }
import lines from './vocabulary.json' with { type: 'json' }

const flags = [...apiServerFlags, ...controllerManagerFlags, ...proxyFlags, ...schedulerFlags, ...kubeletFlags]

/** The words in lowercase. */
export const vocabulary: ReadonlySet<string> = new Set(
  [...lines.flatMap((line) => line.split(' ')), ...flags.map(({ name }) => name), ...Object.values(gates).flat(), ...knownPlugins].map(
    (word) => word.toLowerCase(),
  ),
)

/** The flags of Kubernetes' components that take a number or a duration. */
export const numericFlags: ReadonlySet<string> = new Set(flags.flatMap(({ name, type }) => (/int|float|duration/.test(type) ? [name] : [])))

/** The words of an application's command line that checks read, and the programs that probes and scripts often run. */
export const shellWords: ReadonlySet<string> = new Set(
  `bin usr sbin local dev null tmp sh bash ash cat curl wget nc nslookup ping grep echo java node python python3 pg_isready kubectl sleep inf
  infinity tail while until wait for do done if then else fi true false break exit c e f z http https
  exec test redis-cli mysqladmin mariadb-admin mongosh psql`.split(/\s+/),
)

/** The common passwords that are also known words or usual names. A bundle does not read Secrets, so any of them can be in one. */
export const defaultPasswords: readonly string[] =
  `123 000 111 access admin administrator airflow cassandra database default demo dev docker elastic example grafana guest jenkins keycloak
  kubernetes local login manager mariadb master minio mongo mongodb mysql neo4j operator oracle password postgres postgresql private public
  rabbitmq redis root secret server service support system test user wordpress`.split(/\s+/)
