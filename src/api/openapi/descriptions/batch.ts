import type { Descriptions } from './description.js'
import { groupScheduling } from './pod-groups.js'
import { condition } from './shared.js'

export const batch = (): Descriptions => ({
  Job: [
    'Runs pods until a specified number of them complete successfully.',
    { spec: 'Desired behavior of the Job: its pod template, completions and retry limits.', status: 'Observed progress of the Job.' },
  ],
  JobSpec: [
    'The desired behavior of a Job.',
    {
      scheduling: 'Settings for scheduling the pods of the Job as a group. The feature is off, so the API server drops this field.',

      parallelism: 'Maximum number of pods that run concurrently. 0 pauses the Job. Defaults to 1.',
      completions:
        'Number of pods that must succeed. If unset, the Job creates no more pods after the first success, and completes when the remaining pods exit.',
      activeDeadlineSeconds:
        'Maximum time that the Job can run, in seconds from its start time. After this deadline, its pods are terminated and the Job fails.',
      podFailurePolicy: 'Rules for handling failed pods by exit code or pod condition. If unset, every failure counts toward backoffLimit.',
      successPolicy: 'Rules that let an Indexed Job succeed before all its indexes have succeeded.',
      backoffLimit: 'Number of retries after which the Job fails. Defaults to 6, or to 2147483647 if backoffLimitPerIndex is set.',
      backoffLimitPerIndex:
        'Number of retries for each index of an Indexed Job. When an index exceeds this limit, it fails and the other indexes keep running.',
      maxFailedIndexes: 'Maximum number of indexes that can fail before the whole Job is terminated. Requires backoffLimitPerIndex.',
      selector: "Label selector for the Job's pods. The API server generates it unless manualSelector is true.",
      manualSelector:
        'Whether you set the selector and pod labels yourself. Leave this field unset unless you can guarantee that the selector matches no other pods.',
      template: 'Template from which the Job creates pods. Its restartPolicy must be Never or OnFailure.',
      ttlSecondsAfterFinished:
        'Seconds after the Job completes or fails until it is deleted automatically. If unset, the Job is not deleted.',
      completionMode:
        'How completions are counted. With NonIndexed (default), all pods are interchangeable. With Indexed, each pod gets an index from 0 to completions - 1, and each index must succeed once.',
      suspend:
        'Whether the Job is suspended. Suspending a Job terminates its running pods, and no pods are created until you resume it. Defaults to false.',
      podReplacementPolicy:
        'When to replace a pod. TerminatingOrFailed replaces it as soon as it starts terminating, and Failed waits until it has terminated. Defaults to TerminatingOrFailed, or to Failed if podFailurePolicy is set.',
      managedBy: 'Name of the controller that manages the Job. If unset, the built-in Job controller manages it. Immutable.',
    },
  ],
  PodFailurePolicy: [
    'Controls how a Job handles failed pods.',
    { rules: 'Rules for failed pods, at most 20. They are evaluated in order, and the first matching rule applies.' },
  ],
  PodFailurePolicyRule: [
    'An action to take for certain pod failures. Set either onExitCodes or onPodConditions.',
    {
      action:
        'Action to take when the rule matches. FailJob fails the Job, and FailIndex fails the index without retries. Count counts the failure toward backoffLimit, and Ignore does not.',
      name: 'Name of the rule. Dropped, because the PodFailurePolicyName feature gate is off.',
      onExitCodes: 'Container exit codes that trigger the action.',
      onPodConditions: 'Pod conditions that trigger the action. The rule matches if the pod has any of them.',
    },
  ],
  PodFailurePolicyOnExitCodesRequirement: [
    "A requirement on the exit codes of a failed pod's containers.",
    {
      containerName: 'Name of the container whose exit code is checked. If unset, all containers are checked.',
      operator: 'How to match the exit code. In matches the codes in values, and NotIn matches all other nonzero codes.',
      values: 'Exit codes to compare with, in ascending order. 0 is not allowed with the In operator.',
    },
  ],
  PodFailurePolicyOnPodConditionsPattern: [
    'Matches a condition of a failed pod.',
    { type: 'Condition type to match, such as DisruptionTarget.', status: 'Condition status to match. Defaults to True.' },
  ],
  SuccessPolicy: [
    'Controls when an Indexed Job counts as successful.',
    { rules: 'Alternative criteria for success. When any rule is met, the Job succeeds and its remaining pods are terminated.' },
  ],
  SuccessPolicyRule: [
    'A criterion for the success of an Indexed Job. If both fields are set, succeededCount of the indexes in succeededIndexes must succeed.',
    {
      succeededIndexes: 'Indexes that must succeed, as comma-separated numbers and ranges, such as 0,2-4.',
      succeededCount: 'Number of indexes that must succeed. If succeededIndexes is set, only the indexes in that list count.',
    },
  ],
  JobStatus: [
    'The observed state of a Job.',
    {
      conditions:
        'Conditions of the Job. A finished Job has the Complete or Failed condition, and a suspended Job has the Suspended condition.',
      startTime: 'Time when the Job started, or when it was last resumed after being suspended.',
      completionTime: 'Time when the Job completed successfully. Unset for a failed Job.',
      active: 'Number of pending and running pods, excluding terminating pods.',
      succeeded: 'Number of pods that have succeeded.',
      failed: 'Number of pods that have failed.',
      terminating: 'Number of pods that are terminating.',
      completedIndexes: 'Indexes of an Indexed Job that have succeeded, such as 0,2-4.',
      failedIndexes: 'Indexes that have failed and will not be retried, such as 0,2-4. Set only if the Job uses backoffLimitPerIndex.',
      uncountedTerminatedPods: 'Pods that have terminated but are not yet included in the succeeded and failed counts.',
      ready: 'Number of active pods that are ready.',
    },
  ],
  JobCondition: [
    'A status condition of a Job, such as Complete.',
    { ...condition, lastProbeTime: 'Time when the condition was last checked.' },
  ],
  UncountedTerminatedPods: [
    'The terminated pods that the Job controller has not yet counted.',
    { succeeded: 'UIDs of succeeded pods that are not yet counted.', failed: 'UIDs of failed pods that are not yet counted.' },
  ],
  JobTemplateSpec: [
    'A template from which a CronJob creates Jobs.',
    {
      metadata: 'Labels and annotations for each Job that is created from the template.',
      spec: 'Spec for each Job that is created from the template.',
    },
  ],
  CronJob: [
    'Creates Jobs on a repeating schedule.',
    { spec: 'Desired behavior of the CronJob: its schedule and Job template.', status: 'Active Jobs and most recent runs of the CronJob.' },
  ],
  CronJobSpec: [
    'The desired behavior of a CronJob.',
    {
      schedule:
        'Schedule in cron format, such as "*/5 * * * *". The five fields are minute, hour, day of the month, month and day of the week.',
      timeZone:
        'Time zone in which the schedule is interpreted, such as Europe/Berlin. Defaults to the time zone of the controller manager.',
      startingDeadlineSeconds:
        'Maximum delay, in seconds, for starting a Job that missed its scheduled time. After this deadline, the run is skipped.',
      concurrencyPolicy:
        'Action to take if the previous Job is still running. Allow (default) runs both Jobs, Forbid skips the new Job, and Replace deletes the running Job and starts the new one.',
      suspend: 'Whether to stop creating Jobs. Running Jobs are not affected. Defaults to false.',
      jobTemplate: 'Template for the Job that is created on each run.',
      successfulJobsHistoryLimit: 'Number of successful Jobs to keep. Defaults to 3.',
      failedJobsHistoryLimit: 'Number of failed Jobs to keep. Defaults to 1.',
    },
  ],
  CronJobStatus: [
    'The observed state of a CronJob.',
    {
      active: 'References to the Jobs that are currently running.',
      lastScheduleTime: 'Scheduled time of the most recently created Job.',
      lastSuccessfulTime: 'Time when a Job last completed successfully.',
    },
  ],
  JobSchedulingConfiguration: ['Settings for scheduling the pods of a Job as a group.', groupScheduling],
})
