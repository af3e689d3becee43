/** Recognizes the voting members of well-known quorum systems, by the images, labels and ports that their charts and operators use. */
import { controllerOf } from '../../api/owner.js'
import { parseLabelSelector, type Selector } from '../../api/selectors/label.js'
import type { Container } from '../../api/types/core-v1.js'
import { votingSettingAnnotation } from '../../api/well-known.js'
import { imageParts } from '../../copy/version-facts.js'
import { isBuiltInController, type Workload } from '../inventory.js'

/** A workload must pass all the tests that a row has. */
interface QuorumSystem {
  readonly name: string
  /** The last path segments of the server's image. */
  readonly images?: readonly string[]
  readonly labels?: Selector
  readonly port?: number
  readonly hasClaim?: boolean
  /** `role` must match the workload's name or one of its role labels, and `exceptRole` must match none. */
  readonly role?: RegExp
  readonly exceptRole?: RegExp
  /** Workloads with the same values of these labels vote in one quorum. */
  readonly clusterLabels?: readonly string[]
}

export interface Membership {
  readonly system: string
  /** Identifies the quorum in its namespace. Undefined if the labels do not show which other workloads belong to it. */
  readonly cluster: string | undefined
}

export const componentLabel = 'app.kubernetes.io/component'
const instanceLabel = 'app.kubernetes.io/instance'
const nameLabel = 'app.kubernetes.io/name'
const searchMaster = /master|manager/
const searchWorker = /\b(data|ingest|coordinat[a-z]+|client|hot|warm|cold|frozen|ml)\d*\b/

/** The first row that matches applies. */
const systems: readonly QuorumSystem[] = [
  { name: 'ZooKeeper', images: ['zookeeper', 'cp-zookeeper', 'kubernetes-zookeeper'] },
  // Strimzi runs ZooKeeper from its Kafka image.
  { name: 'ZooKeeper', labels: parseLabelSelector(`strimzi.io/cluster,${nameLabel}=zookeeper`) },
  { name: 'ClickHouse Keeper', images: ['clickhouse-keeper'] },
  { name: 'etcd', images: ['etcd'] },
  { name: 'Vault', images: ['vault', 'vault-enterprise'] },
  { name: 'OpenBao', images: ['openbao', 'openbao-ubi'] },
  { name: 'Consul', images: ['consul', 'consul-enterprise'] },
  { name: 'Kafka', labels: parseLabelSelector('strimzi.io/controller-role=true'), clusterLabels: ['strimzi.io/cluster'] },
  { name: 'Kafka', images: ['kafka', 'cp-kafka', 'cp-server'], labels: parseLabelSelector('!strimzi.io/cluster'), role: /controller/ },
  { name: 'CockroachDB', images: ['cockroach'] },
  { name: 'Galera', images: ['mariadb-galera', 'percona-xtradb-cluster'] },
  { name: 'Galera', labels: parseLabelSelector(`${componentLabel}=pxc`) },
  // Percona's operator and Bitnami's chart run arbiters, which vote, in a StatefulSet of their own.
  {
    name: 'MongoDB',
    images: ['percona-server-mongodb'],
    labels: parseLabelSelector('app.kubernetes.io/replset'),
    exceptRole: /^nonVoting$/,
    clusterLabels: [instanceLabel, 'app.kubernetes.io/replset'],
  },
  {
    name: 'MongoDB',
    images: ['mongodb'],
    labels: parseLabelSelector(`${instanceLabel},${componentLabel} in (mongodb,arbiter,hidden)`),
    clusterLabels: [instanceLabel, nameLabel],
  },
  { name: 'MongoDB', images: ['mongo', 'mongodb', 'mongodb-sharded', 'mongodb-community-server', 'mongodb-enterprise-server'] },
  {
    name: 'Elasticsearch',
    labels: parseLabelSelector('elasticsearch.k8s.elastic.co/node-master=true'),
    clusterLabels: ['elasticsearch.k8s.elastic.co/cluster-name'],
  },
  {
    name: 'OpenSearch',
    labels: parseLabelSelector('opensearch.role in (master,cluster_manager)'),
    clusterLabels: ['opster.io/opensearch-cluster', 'opensearch.org/opensearch-cluster'],
  },
  { name: 'Elasticsearch', images: ['elasticsearch'], role: searchMaster },
  { name: 'OpenSearch', images: ['opensearch'], role: searchMaster },
  // A node votes unless it is given other roles.
  {
    name: 'Elasticsearch',
    images: ['elasticsearch'],
    labels: parseLabelSelector('!elasticsearch.k8s.elastic.co/node-master'),
    exceptRole: searchWorker,
  },
  {
    name: 'OpenSearch',
    images: ['opensearch'],
    labels: parseLabelSelector('!opster.io/opensearch-cluster,!opensearch.org/opensearch-cluster'),
    exceptRole: searchWorker,
  },
]

/** Two replicas of these can be independent, or work without votes, so only three or more are known to need a majority. */
const peerSystems: readonly QuorumSystem[] = [
  // With less than the highest parity, MinIO needs even more.
  { name: 'MinIO', images: ['minio'] },
  { name: 'RabbitMQ', images: ['rabbitmq'] },
  { name: 'Redpanda', images: ['redpanda'] },
  // Charts run Sentinel from the image of Redis. A minority cannot replace a lost primary.
  { name: 'Redis Sentinel', port: 26379 },
  // Without JetStream, NATS stores nothing and does not vote.
  { name: 'NATS JetStream', images: ['nats'], hasClaim: true },
]

/** Any one replica of these does all the work, so a budget that keeps a majority is no sign of votes. */
const independentImages: readonly string[] = [
  'alertmanager',
  'fluentd',
  'keycloak',
  'keycloak-rhel9',
  'logstash',
  'memcached',
  'opentelemetry-collector',
  'opentelemetry-collector-contrib',
  'varnish',
  'vector',
]

/** It has at least three primaries, and stops serving without any one that has no replica. 16379 is the port of its cluster bus. */
const redisCluster: readonly QuorumSystem[] = [
  { name: 'Redis Cluster', images: ['redis-cluster', 'valkey-cluster'] },
  { name: 'Redis Cluster', port: 16379 },
]
const redisClusterWithReplicas = 6

/** The names of the containers and workloads that can have a server's image without being a server. */
const auxiliary = /\b(agent|backup|client|exporter|gateway|injector|metrics|mongos|operator|proxy|sidecar)$/

export function membershipOf(workload: Workload): Membership | undefined {
  const system = systemAmong(systems, workload)
  if (!system) return undefined
  const values = system.clusterLabels?.map((key) => workload.pods[0]?.metadata.labels?.[key])
  return { system: system.name, cluster: values?.some(Boolean) ? [system.name, ...values].join('/') : undefined }
}

/** Returns the evidence that three or more peers vote as a clause, such as "MinIO needs a majority". */
export function votingEvidenceOf(workload: Workload): string | undefined {
  const system = systemAmong(peerSystems, workload)
  if (system) return `${system.name} needs a majority`
  const { object, pods } = workload
  const words = (object ? [object] : pods).map(({ metadata }) => metadata.annotations?.[votingSettingAnnotation])
  const word = words.find(Boolean)
  return word && `its settings name its peers and votes ("${word}")`
}

export function isVoting(workload: Workload): boolean {
  return membershipOf(workload) !== undefined || votingEvidenceOf(workload) !== undefined
}

export function hasLoneShards(workload: Workload, total: number): boolean {
  return total < redisClusterWithReplicas && systemAmong(redisCluster, workload) !== undefined
}

export function isIndependentSystem({ pods: [pod] }: Workload): boolean {
  // A collector can also be the sidecar of a voter, so only the first container counts.
  return independentImages.includes(imageParts(pod?.spec?.containers[0]?.image).name)
}

function systemAmong(rows: readonly QuorumSystem[], { name, pods: [pod] }: Workload): QuorumSystem | undefined {
  const owner = pod && controllerOf(pod)
  // Members need stable identities, which only a StatefulSet or an operator gives them.
  if (!pod || !owner || (owner.kind !== 'StatefulSet' && isBuiltInController(owner))) return undefined
  const { labels = {} } = pod.metadata
  const roles = [name, labels[componentLabel], labels.component, labels.role].filter((role) => role !== undefined)
  const hasRole = (pattern: RegExp): boolean => roles.some((role) => pattern.test(role))
  const { containers = [], volumes = [] } = pod.spec ?? {}
  const servers = hasRole(auxiliary) ? [] : serversAmong(containers)
  const images = serverImagesOf(servers)
  return rows.find((row) => {
    if (row.images && !row.images.some((image) => images.includes(image))) return false
    if (row.labels && !row.labels.matches(labels)) return false
    if (row.port && !servers.some(({ ports }) => ports?.some(({ containerPort }) => containerPort === row.port))) return false
    if (row.hasClaim && !volumes.some((volume) => volume.persistentVolumeClaim)) return false
    if (row.exceptRole && hasRole(row.exceptRole)) return false
    return !row.role || hasRole(row.role)
  })
}

/** Returns the images of the containers that are not named as sidecars, without their registry, path, architecture, tag and digest. */
export function serverImagesOf(containers: readonly Container[]): string[] {
  return serversAmong(containers).map(({ image }) => imageParts(image).name)
}

function serversAmong(containers: readonly Container[]): Container[] {
  return containers.filter(({ name }) => !auxiliary.test(name))
}
