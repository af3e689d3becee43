/** Finds the values that a component's configuration vouches for: a path, address or number under a flag or field that takes one. */
import { numericFlags, vocabulary } from '../credentials/vocabulary.js'

/** Matches `--flag=value`, `--flag value`, `key: value`, `"key":"value"` and `key = value`. */
const setting = /(?<![\w./-])(?:--([\w.-]+)[= ]|([A-Za-z][\w.-]*)(?:": *|: +| *= *))(?=(?:\[?["'])?([^\s"';{}\\]{1,4096}))/g
/** The keys of YAML, JSON, TOML and systemd's files, the names of variables, and long flags. The padding of base64 ends no key. */
const keys = [
  /\b(?<=^[ \t-]{0,40}|[{,] ?)[A-Za-z][A-Za-z.-]*(?=:(?: |\r?$))/gm,
  /(?<=")[A-Za-z][A-Za-z_.-]*(?=":)/g,
  /\b(?<=^[ \t]{0,40})[A-Za-z][A-Za-z_.]*(?= = |=[^=\s])/gm,
  /\b[A-Z]+(?:_[A-Z]+)+(?=[=}])|(?<= \$)[A-Z_]+_(?:ARGS|OPTS)\b/g,
  /(?<=--)[a-z]+(?:-[a-z]+)+\b/g,
]

const path = /^(?:unix:\/\/)?(\/[\w.@/-]*)$/
const host = /^(?:[\w.-]+=)?(?:(?:https?|tcp|dns|tls):\/\/(?:.*@)?)?([\w.-]+|\[[\da-f:]+\])(:\d{1,5})?(?:\/[^@]*)?$/i
const amount = /^(-?\d[\d.]*(?:[a-zA-Z%]{1,2}[\d.]*){0,3}|\d+-\d+)$/
const identifier = /^([\w.@/:-]+)$/
const switchName = /^-?([A-Za-z][\w./-]*)/

const endingIn = (names: string): RegExp => new RegExp(`(?:^|-)(?:${names.replaceAll(' ', '|')})$`)
const oneOf = (names: string): RegExp => new RegExp(`^(?:${names.replaceAll(' ', '|')})$`)

/** The form of the values, by the name of the flag or field in kebab case. */
const forms: readonly (readonly [name: RegExp, form: RegExp])[] = [
  [
    endingIn('\\w*file dirs? directory (?<=-)paths? \\w*config conf socket endpoint address exec-start client-key client-certificate'),
    path,
  ],
  [endingIn('servers? server-name urls address(?:es)? endpoint domain issuer initial-cluster hostname-override'), host],
  [
    endingIn(
      'port port-range seconds period timeout interval frequency duration ttl size bytes count qps burst mtu max-pods pid available',
    ),
    amount,
  ],
  [
    oneOf('name kind api-version type mode cluster current-context scheduler-name cgroup-driver cni-version invocation-id nrestarts'),
    identifier,
  ],
  [endingIn('admission-plugins authorization-mode controllers feature-gates runtime-config leader-elect-resource-name'), switchName],
]

/** Returns the keys of a configuration, and the parts of its values that can stay. */
export function settingWords(text: string): readonly string[] {
  const values = Array.from(text.matchAll(setting), ([, flag, field = '', value = '']) => {
    // Skip an unknown flag or a variable, which can belong to any program.
    if (flag === undefined ? /^(?!INVOCATION_ID$)[A-Z\d_]+$/.test(field) : !vocabulary.has(flag)) return []
    const name = flag ?? field.replace(/(?<=[a-z])(?=[A-Z])|[_.]/g, '-').toLowerCase()
    const allowed = [...forms.flatMap(([names, form]) => (names.test(name) ? [form] : [])), ...(numericFlags.has(name) ? [amount] : [])]
    return value.split(',').flatMap((item) => allowed.flatMap((form) => form.exec(item)?.slice(1).join('') ?? []))
  })
  return [...keys.flatMap((key) => text.match(key) ?? []), ...values.flat()]
}
