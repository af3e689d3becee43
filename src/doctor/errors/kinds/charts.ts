/** The Helm charts that cannot be found or rendered. */
import type { Rule } from './failure-kind.js'

export const chartRules: readonly Rule[] = [
  {
    id: 'chart-not-found',
    patterns: [/failed to download "[^"]{1,200}"|\brepo [\w-]{1,100} not found|chart "[^"]{1,200}".{0,100} not found in/],
    explain: () => ({
      cause: 'cannot find the Helm chart',
      remedy:
        'Name the chart as REPOSITORY/CHART, or by its path, such as ./chart. Add the repository with "helm repo add", run "helm repo update", and check that the version exists.',
      commands: ['helm repo list'],
    }),
  },
  {
    id: 'not-a-repository',
    patterns: [/is not a valid chart repository or cannot be reached.{0,400}(?:\b40[134]\b|error converting YAML|error unmarshaling)/],
    explain: () => ({
      cause: 'gets no index of charts from the URL of a repository, which has moved, is wrong or needs a login',
      remedy:
        'Add the repository with the URL under which index.yaml is served, and with --username if it is private. An OCI registry needs an oci:// reference instead. The former repositories stable and incubator are archived under https://charts.helm.sh.',
      commands: ['helm repo list'],
    }),
  },
  {
    id: 'not-a-chart',
    patterns: [/Chart\.yaml file is missing|no Chart\.yaml exists in directory|chart metadata \(Chart\.yaml\) missing/],
    explain: () => ({
      cause: 'takes a directory without a Chart.yaml for a chart',
      remedy:
        'Pass the directory that has Chart.yaml, with a capital C. Check that .helmignore does not match it, and that no local directory has the name of the remote chart.',
    }),
  },
  {
    id: 'chart-dependencies',
    patterns: [/found in (?:Chart|requirements)\.yaml, but missing in charts\//],
    explain: () => ({ cause: "lacks the chart's dependencies", remedy: 'Run "helm dependency build" in the directory of the chart.' }),
  },
  {
    id: 'chart-needs-version',
    patterns: [/[Cc]hart requires (?:kubeVersion|kubernetesVersion): /],
    explain: () => ({
      cause: 'installs a chart whose kubeVersion excludes the version of the cluster',
      remedy:
        'Choose a fitting release of the chart with --version, or upgrade the cluster. "helm template" needs --kube-version. A version with a suffix, as on EKS and GKE, matches only a constraint that ends in -0.',
      commands: ['kubectl version'],
    }),
  },
  {
    id: 'chart-needs-passwords',
    patterns: [/PASSWORDS ERROR: |must provide your current passwords/],
    explain: () => ({
      cause: 'cannot upgrade a chart that would generate new passwords for existing data',
      remedy: "Pass the passwords from the release's Secret in the values that the error lists, or name that Secret in existingSecret.",
    }),
  },
  {
    id: 'template-scope',
    patterns: [
      /at <(?<object>\.(?:Release|Chart|Capabilities|Files))[\w.]{0,100}>: (?:nil pointer|can't evaluate field)/,
      /at <(?<object>\.Values)[\w.]{0,200}>: can't evaluate field Values in/,
    ],
    explain: (_, { object }) => ({
      cause: `renders a template that uses ${object} where the dot is not the root context`,
      remedy: `Inside range and with, write $${object}. Pass the root context to include, as in include "NAME" $. If the template is in a library chart, give all subcharts the same version of that.`,
    }),
  },
  {
    id: 'missing-chart-value',
    patterns: [/at <\$?(?<value>\.Values[\w.]{0,200})>: (?:nil pointer|can't evaluate field)/],
    explain: (_, { value }) => ({
      cause: `renders a chart whose values lack ${value}, or have another type there`,
      remedy: "Set that value as the chart's values.yaml shows it. After an upgrade of the chart, --reuse-values omits its new defaults.",
    }),
  },
  {
    id: 'missing-template',
    patterns: [/no template "(?<name>[\w./-]{1,200})" associated with/, /template "(?<name>[\w./-]{1,200})" not defined/],
    explain: (_, { name }) => ({
      cause: `renders a chart that includes the template ${name}, which it does not define`,
      remedy:
        'Use the name that templates/_helpers.tpl defines. If a library chart defines it, update that with "helm dependency update", because an older copy in another subchart replaces it.',
    }),
  },
  {
    id: 'unknown-template-function',
    patterns: [/parse error (?:at|in) .{0,300}function "(?<name>\w{1,100})" not defined/],
    explain: (_, { name }) => ({
      cause: `renders a template with the function ${name}, which this version of Helm does not have`,
      remedy:
        'If that is a function, upgrade Helm. If it is a value, start it with .Values. If the braces are meant for another program, put them in a quoted string inside {{ }}.',
    }),
  },
  {
    id: 'chart-value-type',
    patterns: [
      /executing "[^"]{1,200}" at <.{0,300}(?:wrong type for value|invalid value; expected|incompatible types|range can't iterate)/,
    ],
    explain: () => ({
      cause: 'renders a chart with a value that is unset or has another type than its template needs',
      remedy: "Write the value in the form that it has in the chart's values.yaml. For a string of digits, use quotes or --set-string.",
    }),
  },
  {
    id: 'chart-rejects-values',
    patterns: [/execution error at \(|error calling (?:required|fail): |values don't meet the specifications of the schema/],
    explain: () => ({
      cause: 'renders a chart whose own checks reject the values',
      remedy:
        'Set or correct the value that the message names, with --set or -f. "helm show values CHART" lists those of this version, and the values of a subchart go under its name.',
    }),
  },
  {
    id: 'set-syntax',
    patterns: [/failed parsing --set\S* data: /],
    explain: () => ({
      cause: 'cannot parse the argument of --set, in which commas and dots are separators',
      remedy: 'Write KEY=VALUE without spaces and escape commas with a backslash, or put the value in a file for -f.',
    }),
  },
]
