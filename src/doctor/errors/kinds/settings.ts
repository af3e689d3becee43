/** The failures that a program's variables, arguments and configuration files cause. */
import { sh } from '../../../base/shell-word.js'
import { describePod, inPod, isComponent, namespaceOf, showCommand } from './advice.js'
import type { Rule } from './failure-kind.js'

const variable = String.raw`(?<![\w-])(?<name>[A-Z][A-Z\d]{0,40}(?:_[A-Z\d]{1,40}){1,10})\b`
const quotedName = String.raw`["'$\x60]{0,2}(?<name>[A-Za-z_][\w.-]{0,100})["'\x60]?`
const unset = String.raw`(?:is |was |are )?(?:not (?:set|defined|provided|specified|found)|missing|required|empty|undefined|unset)|must be (?:set|defined|provided|specified|present)`

/** The value of such a variable looks like the address of a failed connection, so these rules come early. */
export const serviceLinkRules: readonly Rule[] = [
  {
    id: 'service-link',
    facts: ['url-as-port'],
    explain(error) {
      // The URL of a server that fails is a real setting.
      if (isComponent(error) || error.live?.pod.spec?.enableServiceLinks === false || /refused|timed? ?out|daemon/i.test(error.line))
        return undefined
      return {
        cause: 'reads a tcp:// URL as its port, because the kubelet sets a variable such as WEB_PORT for each Service such as web',
        remedy: 'Set enableServiceLinks: false in the pod template. Alternatively, set that variable in env, or rename the Service.',
        commands: [sh`kubectl get services -n ${namespaceOf(error)}`],
      }
    },
  },
  {
    id: 'environment-too-large',
    patterns: [/\bexec\b.{0,200}argument list too long/i],
    explain: (error) => ({
      cause: 'cannot start, because its environment is too large',
      remedy:
        'Set enableServiceLinks: false, because each Service of the namespace adds variables. Mount large values as files instead of env.',
      commands: [sh`kubectl get services -n ${namespaceOf(error)}`],
    }),
  },
  {
    id: 'unexpanded-variable',
    patterns: [
      /(?:invalid|pars(?:e|ing)|convert|lookup|resolve|host|input string|ENOTFOUND).{0,100}(?<reference>\$\([A-Z_][A-Z\d_]{0,100}\))/i,
    ],
    isForPods: true,
    explain: (error, { reference }) => ({
      cause: `gets the text ${reference} instead of the value of that variable`,
      remedy:
        'Define the variable in env, before the entry that refers to it. Kubernetes does not expand references in the values of ConfigMaps and Secrets.',
      commands: [describePod(error)],
    }),
  },
]

export const settingRules: readonly Rule[] = [
  {
    id: 'missing-setting',
    patterns: [
      new RegExp(
        String.raw`${variable}["'\x60]?(?: env(?:ironment)?(?: var(?:iable)?)?)?:? (?:${unset}|unbound variable|parameter (?:null or )?not set)`,
      ),
      new RegExp(
        String.raw`(?:[Mm]issing|[Rr]equired|KeyError:|[Mm]ust (?:specify|set|provide)|need to (?:specify|set)|Set the)(?: \w+){0,4}:? ["'\x60]?${variable}`,
      ),
      new RegExp(String.raw`[Ee]nv(?:ironment)? var(?:iable)?:? ${quotedName} (?:${unset})`),
      new RegExp(`Could not resolve placeholder ${quotedName}`),
      /[Mm]issing (?:required )?env(?:ironment)? var|password (?:option )?is not specified|attribute is not specified/,
      /\bThe (?<name>[A-Z][A-Z_]{2,60}) setting must not be empty/,
      /(?:key not found: "|Missing \W(?=secret_key_base))(?<name>[A-Z][A-Z\d_]{2,60}|secret_key_base)/,
      new RegExp(
        String.raw`(?:\bNo|[Pp]lease (?:set|provide|define)(?: the)?|[Ee]nv(?:ironment)? var(?:iable)? not (?:found|set):) ${variable}(?= env|\W*$)`,
      ),
    ],
    explain: (error, { name }) =>
      isComponent(error) || /\bfile [A-Z]+_|default|skipp|ignor|disabl|fall(?:ing)? ?back|optional/i.test(error.line)
        ? undefined
        : {
            cause: name ? `needs the setting ${name}, which is not set` : 'needs an environment variable that is not set',
            remedy: inPod(
              error,
              "add it to the container's env, or to the ConfigMap or Secret in its envFrom, and check the spelling of the key. A pod reads its variables only when it starts.",
            ),
            commands: [describePod(error)],
          },
  },
  {
    id: 'unknown-flag',
    patterns: [
      /(?:unknown (?:long |shorthand )?(?:flag|option)|flag provided but not defined|unrecogni[sz]ed (?:option|arguments?)|no such option):? ['"‘]?(?<flag>--?\w[\w.-]{0,100})/i,
    ],
    explain: (error, { flag }) => ({
      cause: `does not know the flag ${flag}`,
      remedy: `Correct or remove the flag, or use a version that has it. ${isComponent(error) ? 'An upgrade may have removed it.' : inPod(error, "the flag is in the container's args or command, and the image's tag must fit the manifest or chart.")}`,
      commands: isComponent(error) ? [] : [showCommand(error)],
    }),
  },
  {
    id: 'unknown-setting',
    patterns: [
      /field (?<name>[\w.-]{1,100}) not found in type/,
      /unknown (?:directive|setting|configuration (?:key|option|parameter)|keyword) ["'[](?<name>[\w.-]{1,100})/i,
      /unrecognized configuration parameter "(?<name>[\w.-]{1,100})/,
      /has invalid keys: (?<name>[\w.-]{1,100})/,
      /Unrecognized (?:setting(?:\. No declared setting with name)?|configuration (?:key|option)):? "?(?<name>[\w.-]{0,100}\w)/,
    ],
    explain: (error, { name }) =>
      isComponent(error)
        ? undefined
        : {
            cause: `does not know the setting ${name} in its configuration`,
            remedy: `Correct its spelling and its place, or use a version that has it. ${inPod(error, 'the file usually comes from a ConfigMap. Restart the pod after you change that.')}`,
            commands: [sh`kubectl get configmaps -n ${namespaceOf(error)}`],
          },
  },
  {
    id: 'missing-plugin',
    patterns: [
      /Unknown (?:input|output|filter|parser) plugin|unknown type: "[\w-]+" for id|Couldn't find any \w+ plugin named|No suitable driver|could not find driver|Can't load plugin: /,
    ],
    isForPods: true,
    explain: () => ({
      cause: 'is configured with a plugin or driver that its image does not have',
      remedy: 'Correct its name or URL in the configuration, or use a variant or version of the image that includes it.',
    }),
  },
  {
    id: 'license-not-accepted',
    patterns: [
      /(?:EULA\)?|[Ll]icense(?: [Aa]greement)?) must be accepted|(?:must|need to) (?:accept|agree to) the .{0,40}(?:EULA|[Ll]icense)/,
    ],
    isForPods: true,
    explain: (error) => ({
      cause: 'does not start until its license is accepted',
      remedy: `If you accept the license, set the variable that its documentation names. ${inPod(error, 'put it in env, with its value in quotes.')}`,
    }),
  },
  {
    id: 'configuration-syntax',
    patterns: [
      /\[emerg\].{0,300}(?:is not allowed here|unexpected|is not terminated|duplicate|invalid (?:number|parameter|value)|no "events" section)/,
      /Syntax error on line \d+ of \/|syntax error in file "|Bad directive or wrong number of arguments|toml: (?:line|error)|cannot unmarshal !!\w+/,
    ],
    isForPods: true,
    explain: (error) => ({
      cause: 'has a configuration file with a mistake in its syntax or structure',
      remedy: `Correct the line that the error names. An empty variable can leave a directive without its value.${error.line.includes('emerg') ? ' A file with only server blocks belongs in conf.d, and one with http and events replaces nginx.conf.' : ''} ${inPod(error, 'the file usually comes from a ConfigMap. Restart the pod after you change that.')}`,
      commands: [sh`kubectl get configmaps -n ${namespaceOf(error)}`],
    }),
  },
  {
    id: 'invalid-yaml',
    patterns: [/yaml: line (?<number>\d+): |mapping values are not allowed|error converting YAML to JSON|YAML parse error on /],
    explain: (_, { number }) => ({
      cause: `reads a file that is not valid YAML${number ? ` near line ${number}` : ''}`,
      remedy:
        'Correct the indentation there, replace tabs, and quote values that contain ": " or start with a special character. For a chart, the line is in the output of "helm template --debug".',
    }),
  },
  {
    id: 'invalid-base64',
    patterns: [/illegal base64 data at input byte/],
    explain: () => ({
      cause: 'reads a value that is not valid base64',
      remedy: 'In a Secret, put plain text under stringData instead of data. Otherwise, encode the value again, without line breaks.',
    }),
  },
]
