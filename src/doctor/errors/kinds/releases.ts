/** The installations and upgrades that fail in Helm itself, or that the state of an earlier one blocks. */
import type { Rule } from './failure-kind.js'

const showReleases = 'helm list -A --deployed --failed --pending --uninstalling'

export const releaseRules: readonly Rule[] = [
  {
    id: 'release-unfinished',
    patterns: [/another operation \(install\/upgrade\/rollback\) is in progress|has no deployed releases/],
    explain: () => ({
      cause: 'cannot upgrade a Helm release whose last operation has failed or was interrupted',
      remedy:
        'If no operation still runs, roll the release back to its last deployed revision. If its first installation failed, uninstall it, which can delete its volumes, and install it again.',
      commands: [showReleases],
    }),
  },
  {
    id: 'release-with-removed-api',
    patterns: [/current release manifest contains removed kubernetes api|unable to build kubernetes objects from current release manifest/],
    explain: () => ({
      cause: 'cannot upgrade a Helm release whose stored manifest has an API that the cluster no longer serves',
      remedy:
        "Back up the release's Secret, rewrite its manifest with the plugin helm-mapkubeapis, and upgrade to a chart with the current APIs.",
    }),
  },
  {
    id: 'tiller',
    patterns: [/could not find (?:a ready )?tiller|incompatible versions:? client\[/],
    explain: () => ({
      cause: 'is Helm 2, and finds no ready Tiller of its own version',
      remedy:
        'Move to a current Helm, which needs no Tiller. To keep Helm 2, run "helm init --upgrade", and wait for the pod tiller-deploy.',
      commands: ['kubectl get pods -n kube-system'],
    }),
  },
  {
    id: 'object-of-another-owner',
    patterns: [/invalid ownership metadata|rendered manifests contain a (?:new )?resource that already exists/],
    explain: () => ({
      cause: 'cannot install an object that already exists and does not belong to its Helm release',
      remedy:
        'If another release owns the object, use another name. Otherwise, adopt it with the label app.kubernetes.io/managed-by=Helm and the annotations meta.helm.sh/release-name and meta.helm.sh/release-namespace.',
      commands: [showReleases],
    }),
  },
  {
    id: 'release-name-in-use',
    patterns: [/cannot re-?use a name that is still in use|a release named \S+ already exists/],
    explain: () => ({
      cause: 'cannot install a Helm release whose name exists, possibly from a failed installation',
      remedy: 'Use "helm upgrade --install", or another name.',
      commands: [showReleases],
    }),
  },
  {
    id: 'hook-failed',
    patterns: [/(?:failed (?<hook>(?:pre|post)-\w{1,20})|(?<earlyHook>(?:pre|post)-\w{1,20}) hooks failed): /],
    explain: ({ line }, { hook, earlyHook }) => ({
      cause: `stops at the chart's ${hook ?? earlyHook} hook, whose Job ${/Deadline|timed out/.test(line) ? 'did not finish in time' : 'failed'}`,
      remedy:
        "Fix the error in the log of the Job's pod, which often waits for a database. If it is only slow, raise its activeDeadlineSeconds and Helm's --timeout. Then run the command again.",
      commands: ['kubectl get jobs -A'],
    }),
  },
  {
    id: 'release-not-ready',
    patterns: [
      /(?:(?:INSTALLATION|UPGRADE) FAILED: |[Rr]elease \S+ failed).{0,200}(?:timed out waiting for the condition|context deadline exceeded)$/,
    ],
    explain: () => ({
      cause: "stops waiting for the release's pods, which have not become ready",
      remedy: 'Run the doctor on the cluster to find out why. If the pods only start slowly, raise --timeout.',
      commands: ['kubectl get pods -A'],
    }),
  },
]
