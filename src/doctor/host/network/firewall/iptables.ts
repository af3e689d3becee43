/** Reads the tables that can drop packets from the output of iptables-save. */
import { sh } from '../../../../base/shell-word.js'
import { saveState } from '../../../checks/scripts.js'
import {
  type Allowance,
  anyOf,
  type Condition,
  hasAddress,
  hasDestinationType,
  hasPort,
  hasState,
  isDevice,
  negated,
  type Rule,
  type Socket,
  type Table,
  unknownCondition,
} from './rules.js'

const priorities = { raw: -300, mangle: -150, filter: 0, security: 50 }
/** Options that do not restrict which packets a rule matches. */
const neutralOptions = /^(-m|-j|-g|--comment|--reject-with|--log-.*)$/
const passiveTargets = ['LOG', 'NFLOG', 'MARK', 'CONNMARK', 'TCPMSS', 'CT', 'NOTRACK', 'CHECKSUM']
/** These chains of kube-proxy reject traffic to Services without endpoints, which other checks report. */
const serviceChain = /^KUBE-(SERVICES|EXTERNAL-SERVICES|NODEPORTS|PROXY-FIREWALL)$/
/** These chains implement NetworkPolicies, which drop packets on purpose. A jump to one has an unknown result. */
export const policyChain = /^(cali-|KUBE-(POD-FW|NWPLCY)|WEAVE-NPC|AZURE-NPM)/
const masqueradeMark = '0x4000/0x4000'

/** `program` is the variant of iptables that has these rules, such as "ip6tables". */
export function parseIptables(text: string, program: string): readonly Table[] {
  return Object.entries(priorities).map(([table, priority]): Table => {
    const lines = (new RegExp(`^\\*${table}\\n(.*?)^COMMIT`, 'ms').exec(text)?.[1] ?? '').split('\n')
    const command = table === 'filter' ? program : `${program} -t ${table}`
    const chains = lines.flatMap((line) => {
      const [, name, policy] = /^:(\S+) (\S+)/.exec(line) ?? []
      if (!name || policyChain.test(name)) return []
      const own = serviceChain.test(name) ? [] : lines.filter((each) => each.startsWith(`-A ${name} `))
      return {
        name,
        priority,
        hook: policy === '-' ? undefined : name.toLowerCase(),
        dropPolicy: policy === 'DROP' ? `the DROP policy of ${command} chain ${name}` : undefined,
        rules: own.map((each) => ruleOf(each, program, command)),
      }
    })
    return {
      name: [table],
      family: program.startsWith('ip6') ? 'IPv6' : 'IPv4',
      isAlsoInNft: text.includes('(nf_tables)'),
      chains,
      allowScript: (chain, allowance) => [command, sh`-I ${chain}`, ...optionsOf(allowance), '-j ACCEPT'].join(' '),
    }
  })
}

function optionsOf({ source, destination, to, isReply }: Allowance): readonly string[] {
  return [
    source ? sh`-s ${source}` : [],
    destination ? sh`-d ${destination}` : [],
    to ? sh`-p ${to.protocol} --dport ${to.port}` : [],
    isReply ? '-m conntrack --ctstate ESTABLISHED,RELATED' : [],
  ].flat()
}

function ruleOf(line: string, program: string, command: string): Rule {
  const [, chain = '', ...words] = line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? []
  const conditions = words.flatMap((word, at) => {
    if (!word.startsWith('-') || neutralOptions.test(word)) return []
    const condition = conditionOf(word, words.slice(at + 1))
    return words[at - 1] === '!' ? negated(condition) : condition
  })
  const jump = words.findIndex((word) => word === '-j' || word === '-g')
  const unquoted = words.map((word) => (word.startsWith('"') ? word.slice(1, -1).replace(/\\(.)/g, '$1') : word))
  // Deleting by content stays correct if rules are added before the user pastes the command.
  const deletion = [command, sh`-D ${chain}`, ...unquoted.map((word) => (/^--?[\w-]+$/.test(word) ? word : sh`${word}`))].join(' ')
  return {
    conditions,
    action: jump < 0 ? 'next' : actionOf(words[jump + 1] ?? '', words[jump] === '-g'),
    isTargeted: !words.includes('!') && words.some((word) => /^(-[sd]|--\w*ports?)$/.test(word)),
    text: `the ${command} rule "${line.replace(/ -m comment --comment (?:"(?:\\.|[^"\\])*"|\S+)/g, '')}"`,
    deleteScript: `${saveState('iptables', `${program}-save >`)} && ${deletion}`,
  }
}

function actionOf(target: string, isGoto: boolean): Rule['action'] {
  if (target === 'DROP' || target === 'REJECT') return 'drop'
  if (target === 'ACCEPT') return 'accept'
  if (target === 'RETURN') return 'return'
  return passiveTargets.includes(target) ? 'next' : { chain: target, isGoto }
}

function conditionOf(option: string, [value = '', second]: readonly string[]): Condition {
  const items = value.toLowerCase().split(',')
  const hasListedPort = (socket: Socket) => anyOf(items.map((range) => hasPort(socket, range.split(':').map(Number))))
  switch (option) {
    case '-p':
      return ({ protocol }) => value === 'all' || value === protocol
    case '-s':
    case '--src-range':
      return ({ source }) => hasAddress(source, value)
    case '-d':
    case '--dst-range':
      return ({ destination }) => hasAddress(destination, value)
    case '-i':
      return ({ inDevices }) => isDevice(inDevices, value)
    case '-o':
      return ({ outDevices }) => isDevice(outDevices, value)
    case '--sport':
    case '--sports':
      return ({ source }) => hasListedPort(source)
    case '--dport':
    case '--dports':
      return ({ destination }) => hasListedPort(destination)
    case '--ports':
      return ({ source, destination }) => anyOf([source, destination].map(hasListedPort))
    case '--ctorigdstport':
      return ({ service, state, source, destination }) => hasListedPort(service ?? (state === 'new' ? destination : source))
    case '--state':
    case '--ctstate':
      return (packet) => anyOf(items.map((state) => hasState(packet, state)))
    case '--dst-type':
      return (packet) => anyOf(items.map((type) => hasDestinationType(packet, type)))
    case '--tcp-flags':
      return second === 'SYN' && items.includes('ack') ? ({ state }) => state === 'new' : unknownCondition
    case '--mark':
      return ({ service, isFromPod }) => (value === masqueradeMark && (!service || isFromPod) ? false : undefined)
    default:
      return unknownCondition
  }
}
