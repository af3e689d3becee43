/** The table of the messages of Kubernetes' components. It serves the checks of hosts, of pods and of plain text. */
import { addressIn } from '../../logs/facts.js'
import { type Matcher, matcherOf, type PatternMatch, type Values } from '../../logs/patterns.js'
import { failureKindOf } from '../kinds/classify.js'
import type { Message } from './message.js'
import { connectionMessages } from './messages/connections.js'
import { controlPlaneMessages } from './messages/control-plane.js'
import { corednsEffects, corednsMessages } from './messages/coredns.js'
import { credentialMessages } from './messages/credentials.js'
import { distributionEffects, distributionMessages } from './messages/distributions.js'
import { etcdMessages } from './messages/etcd.js'
import { hostMessages } from './messages/host.js'
import { kubeadmEffects, kubeadmMessages, preflightMessages } from './messages/kubeadm.js'
import { kubeletEffects, kubeletMessages } from './messages/kubelet.js'
import { networkEffects, networkMessages } from './messages/network.js'
import { noiseMessages } from '../../logs/noise.js'
import { programEffects, programMessages } from './messages/programs.js'
import { runtimeMessages } from './messages/runtime.js'
import { fileMessages, flagMessages } from './messages/start-up.js'
import { systemdEffects, systemdMessages } from './messages/systemd.js'

/**
 * The order matters twice. A line gets the first row that matches it, so a message precedes those that it quotes. Among the rows of one
 * meaning in a log, the first explains the later ones.
 */
const table = {
  ...noiseMessages,
  ...programMessages,
  ...hostMessages,
  ...flagMessages,
  ...distributionMessages,
  ...runtimeMessages,
  ...kubeadmMessages,
  ...kubeletMessages,
  ...etcdMessages,
  ...controlPlaneMessages,
  ...corednsMessages,
  ...networkMessages,
  ...credentialMessages,
  ...systemdMessages,
  ...preflightMessages,
  ...fileMessages,
  ...kubeadmEffects,
  ...distributionEffects,
  ...connectionMessages,
  ...corednsEffects,
  ...networkEffects,
  ...kubeletEffects,
  ...programEffects,
  ...systemdEffects,
}

export type MessageId = keyof typeof table

export const messages: Readonly<Record<MessageId, Message>> = table
export const messageIds = Object.keys(table) as readonly MessageId[]

/** Returns whether a component that starts can log the message until the others are ready. */
export const endsWithWait = (id: MessageId): boolean =>
  messages[id].is !== 'cause' || messages[id].blames !== undefined || id in credentialMessages || id in connectionMessages

/** Returns whether the message says only that a connection fails, whichever program logs it. A kind of failure says more. */
export const isGeneral = (id: MessageId): boolean => !messages[id].from && (id in connectionMessages || id in credentialMessages)

/** The values of a kind of failure are its line and the port in it. An occurrence with a port is the more detailed one. */
export function matchOfRow({ patterns, kind }: Message, { line, match }: Matcher): PatternMatch | undefined {
  const found = match(patterns)
  if (!found || !kind) return found
  if (!failureKindOf(line, { writer: 'component' }, [kind])) return undefined
  const { port } = addressIn(line)
  return { at: port ? 0 : 1, values: { line, port: port?.toString() } }
}

/** Returns the values of one message in a line, or undefined if the line is another message. */
export const matchOf = (id: MessageId, line: string): Values | undefined => matchOfRow(messages[id], matcherOf(line))?.values

/** Returns whether a line is one of these messages. */
export const isMessage = (line: string, ...ids: readonly MessageId[]): boolean => ids.some((id) => matchOf(id, line) !== undefined)
