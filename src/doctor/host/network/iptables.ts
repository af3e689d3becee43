/** Reads the filter table from the output of iptables-save. */
import { sh } from '../../../base/shell-word.js'
import { withNetworkBackup } from '../scripts.js'
import { type Allowance, type Condition, isDevice, isInRange, negated, type Rule, type Table, unknownCondition } from './firewall-rules.js'

/** Options that do not restrict which packets a rule matches. */
const neutralOptions = /^(-m|-j|-g|--comment|--reject-with|--log-.*)$/
const passiveTargets = ['LOG', 'NFLOG', 'MARK', 'CONNMARK', 'TCPMSS']
/** kube-proxy's chains concern only Services. Their marks would make every result unknown. */
const serviceChain = /^KUBE-(SERVICES|EXTERNAL-SERVICES|NODEPORTS|PROXY-FIREWALL|FORWARD)$/

export function parseIptables(text: string): Table {
  const lines = (/^\*filter\n(.*?)^COMMIT/ms.exec(text)?.[1] ?? '').split('\n')
  const chains = lines.flatMap((line) => {
    const [, name, policy] = /^:(\S+) (\S+)/.exec(line) ?? []
    if (!name) return []
    return {
      name,
      hook: policy === '-' ? undefined : name.toLowerCase(),
      dropPolicy: policy === 'DROP' ? `the DROP policy of iptables chain ${name}` : undefined,
      rules: serviceChain.test(name) ? [] : lines.filter((each) => each.startsWith(`-A ${name} `)).map(ruleOf),
    }
  })
  return { chains, allowScript }
}

function allowScript(chain: string, match: Allowance): string {
  if ('port' in match) return sh`iptables -I ${chain} -p ${match.protocol} --dport ${match.port} -j ACCEPT`
  return 'source' in match
    ? sh`iptables -I ${chain} -s ${match.source} -j ACCEPT`
    : sh`iptables -I ${chain} -d ${match.destination} -j ACCEPT`
}

function ruleOf(line: string): Rule {
  const [, chain = '', ...words] = line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? []
  const conditions = words.flatMap((word, at) => {
    if (!word.startsWith('-') || neutralOptions.test(word)) return []
    const condition = conditionOf(word, words[at + 1] ?? '')
    return words[at - 1] === '!' ? negated(condition) : condition
  })
  const jump = words.findIndex((word) => word === '-j' || word === '-g')
  const unquoted = words.map((word) => (word.startsWith('"') ? word.slice(1, -1).replace(/\\(.)/g, '$1') : word))
  return {
    conditions,
    action: jump < 0 ? 'next' : actionOf(words[jump + 1] ?? '', words[jump] === '-g'),
    text: `the iptables rule "${line}"`,
    // Deleting by content stays correct if rules are added before the user pastes the command.
    deleteScript: withNetworkBackup(
      'iptables',
      [sh`iptables -D ${chain}`, ...unquoted.map((word) => (/^--?[\w-]+$/.test(word) ? word : sh`${word}`))].join(' '),
    ),
  }
}

function actionOf(target: string, isGoto: boolean): Rule['action'] {
  if (target === 'DROP' || target === 'REJECT') return 'drop'
  if (target === 'ACCEPT') return 'accept'
  if (target === 'RETURN') return 'return'
  return passiveTargets.includes(target) ? 'next' : { chain: target, isGoto }
}

function conditionOf(option: string, value: string): Condition {
  switch (option) {
    case '-p':
      return ({ protocol }) => value === 'all' || value === protocol
    case '-s':
      return ({ source }) => isInRange(source, value)
    case '-d':
      return ({ destination }) => isInRange(destination, value)
    case '-i':
      return ({ inDevice }) => isDevice(inDevice, value)
    case '-o':
      return ({ outDevice }) => isDevice(outDevice, value)
    case '--dport':
    case '--dports':
      return ({ port }) => (port === undefined ? undefined : value.split(',').some((range) => isInPorts(port, range)))
    case '--state':
    case '--ctstate':
      return () => value.split(',').includes('NEW')
    case '--dst-type':
      return ({ hook }) => value.split(',').includes(hook === 'input' ? 'LOCAL' : 'UNICAST')
    default:
      return unknownCondition
  }
}

function isInPorts(port: number, range: string): boolean {
  const [first = 0, last = first] = range.split(':').map(Number)
  return port >= first && port <= last
}
