/** Finds the values that a component's configuration vouches for: a path, address or number under a flag or field that takes one. */
import { numericFlags } from './vocabulary.js'

/** Matches `--flag=value`, `--flag value`, `key: value`, `"key": "value"` and `key = value`. */
const setting = /(?<![\w./-])(?:--([\w.-]+)[= ]|([A-Za-z][\w.-]*)["']?(?:: +| *= *))(?=[["']{0,2}([^\s"';\\]+))/g
/** Matches the keys of YAML, JSON, TOML and environment files. The padding of base64 is not an equals sign of that kind. */
const key = /^[ \t-]*([A-Za-z][A-Za-z.-]*):(?= |\r?$)|"([A-Za-z][A-Za-z_.-]*)":|^[ \t]*([A-Za-z][A-Za-z_.]*)(?: = |=(?=[^=\s]))/gm

const path = /^(?:unix:\/\/)?(\/[\w.@/-]*)$/
const host = /^(?:[\w.-]+=)?(?:(?:https?|tcp|dns|tls):\/\/(?:.*@)?)?([\w.-]+|\[[\da-f:]+\])(:\d{1,5})?(?:\/[^@]*)?$/i
const amount = /^(-?\d[\d.]*(?:[a-zA-Z%]{1,2}[\d.]*){0,3}|\d+-\d+)$/

/** The form of the values, by the name of the flag or field. */
const forms: readonly (readonly [name: RegExp, form: RegExp])[] = [
  [/(?:file|dirs?|directory|[\w-]paths?|config|conf|socket|endpoint|address|^ExecStart|^(?:client-)?certificate(?:-authority)?|-key)$/i, path],
  [/(?:servers?|server-name|-urls|address(?:es)?|endpoint|domain|issuer|^initial-cluster|^hostname-?override)$/i, host],
  [/(?:port|port-range|seconds|period|timeout|interval|frequency|duration|ttl|size|bytes|count|qps|burst|mtu|maxPods|PID|Restarts|available)$/i, amount],
  [/^(?:name|kind|apiVersion|type|mode|cluster|user|current-context|schedulerName|cgroupDriver|cniVersion|InvocationID|INVOCATION_ID)$/, /^([\w.@/:-]+)$/],
  [/^(?:(?:en|dis)able-admission-plugins|authorization-mode|controllers|feature-gates|runtime-config|leader-elect-resource-name)$/, /^-?([A-Za-z][\w./-]*)/],
]

/** Returns the keys of a configuration, and the parts of its values that can stay. */
export function settingWords(text: string): readonly string[] {
  const keys = Array.from(text.matchAll(key), ([, yaml, json, toml]) => yaml ?? json ?? toml ?? '')
  const values = Array.from(text.matchAll(setting), ([, flag, field, value = '']) => {
    const name = flag ?? field ?? ''
    const allowed = [...forms.flatMap(([names, form]) => (names.test(name) ? [form] : [])), ...(numericFlags.has(name) ? [amount] : [])]
    return value.split(',').flatMap((item) => allowed.flatMap((form) => form.exec(item)?.slice(1).join('') ?? []))
  })
  return [...keys, ...values.flat()]
}
