import type { Descriptions } from './description.js'
import { condition } from './shared.js'

const reference: Descriptions = {
  CrossVersionObjectReference: [
    "A reference to an object in the autoscaler's namespace.",
    {
      apiVersion: 'API group and version of the referenced object.',
      kind: 'Kind of the referenced object.',
      name: 'Name of the referenced object.',
    },
  ],
}
const spec = {
  scaleTargetRef: 'Workload to scale, such as a Deployment. It must have a scale subresource.',
  minReplicas: 'Lowest replica count that the autoscaler can set. Defaults to 1. A value of 0 requires an Object or External metric.',
  maxReplicas: 'Highest replica count that the autoscaler can set. Must be at least minReplicas.',
}
const status = {
  observedGeneration: 'The metadata.generation that this status reflects.',
  lastScaleTime: 'Time when the autoscaler last changed the replica count.',
  currentReplicas: 'Replica count of the workload when the autoscaler last checked it.',
  desiredReplicas: 'Replica count that the autoscaler last computed.',
}
const kind: Descriptions = {
  HorizontalPodAutoscaler: [
    'Adjusts the replica count of a workload automatically, based on metrics such as CPU utilization.',
    {
      spec: 'Workload to scale, its replica limits and the metric targets.',
      status: 'Latest metrics and replica counts that the autoscaler observed and computed.',
    },
  ],
}

export const autoscalingOne = (): Descriptions => ({
  ...reference,
  ...kind,
  HorizontalPodAutoscalerSpec: [
    'The desired behavior of a HorizontalPodAutoscaler.',
    {
      ...spec,
      targetCPUUtilizationPercentage:
        'Target for the average CPU usage of the pods, as a percentage of their CPU requests. Defaults to 80.',
    },
  ],
  HorizontalPodAutoscalerStatus: [
    'The observed state of a HorizontalPodAutoscaler.',
    { ...status, currentCPUUtilizationPercentage: 'Current average CPU usage of the pods, as a percentage of their CPU requests.' },
  ],
  Scale: [
    'The scale subresource, which exposes the replica count of any scalable workload.',
    { spec: 'Desired replica count of the workload.', status: 'Observed replica count of the workload.' },
  ],
  ScaleSpec: ['The desired scale of a workload.', { replicas: 'Desired number of replicas.' }],
  ScaleStatus: [
    'The observed scale of a workload.',
    { replicas: 'Current number of replicas.', selector: "Label selector for the workload's pods, as a string such as app=web." },
  ],
})

const resource = { name: 'Name of the resource, such as cpu or memory.' }
const container = { container: 'Name of the container to measure in each pod.' }
const metric = { metric: 'Name and label selector of the metric.' }
const target = { target: 'Value that the autoscaler tries to maintain for the metric.' }
const current = { current: 'Latest observed value of the metric.' }
const object = { describedObject: 'Object that the metric describes.' }
const sources = {
  type: 'Source of the metric: Object, Pods, Resource, ContainerResource or External. The field of the same name holds the details.',
  object: 'Metric that describes a single object, such as the request rate of an Ingress.',
  pods: 'Custom metric that each pod reports, averaged across the pods.',
  resource: 'CPU or memory usage, averaged across the pods.',
  containerResource: 'CPU or memory usage of one container in each pod, averaged across the pods.',
  external: 'Metric from outside the cluster, such as the length of a queue.',
}

export const autoscalingTwo = (): Descriptions => ({
  ...reference,
  ...kind,
  HorizontalPodAutoscalerSpec: [
    'The desired behavior of a HorizontalPodAutoscaler.',
    {
      ...spec,
      metrics:
        'Metrics used to compute the replica count. The highest count across all metrics wins. Defaults to 80% average CPU utilization.',
      behavior: 'Limits on how quickly the autoscaler scales up and down.',
    },
  ],
  HorizontalPodAutoscalerStatus: [
    'The observed state of a HorizontalPodAutoscaler.',
    {
      ...status,
      currentMetrics: 'Latest observed value of each metric.',
      conditions:
        'Conditions that report whether the autoscaler can scale and whether a limit constrains it: AbleToScale, ScalingActive and ScalingLimited.',
    },
  ],
  HorizontalPodAutoscalerCondition: [
    'A status condition of a HorizontalPodAutoscaler, such as ScalingActive.',
    { ...condition, observedGeneration: 'Generation of the autoscaler for which the condition was set.' },
  ],
  HorizontalPodAutoscalerBehavior: [
    'The scaling rules of an autoscaler for each direction.',
    {
      scaleUp:
        'Rules for adding replicas. By default, the autoscaler scales up immediately. Every 15 seconds, it can double the replica count or add 4 pods, whichever is more.',
      scaleDown:
        'Rules for removing replicas. By default, the autoscaler scales down to the highest replica count that it computed in the last 300 seconds.',
    },
  ],
  HPAScalingRules: [
    'The rules for scaling in one direction.',
    {
      stabilizationWindowSeconds:
        'Seconds for which earlier recommendations are considered, to prevent the replica count from flapping. From 0 to 3600. Defaults to 0 for scaling up and 300 for scaling down.',
      selectPolicy:
        'Which policy applies if there are several. Max (default) selects the largest change, and Min selects the smallest. Disabled turns off scaling in this direction.',
      policies: 'Limits on how much the replica count can change in a given period.',
      tolerance: 'Fraction by which a metric can deviate from its target without triggering scaling, such as 0.05 for 5%. Defaults to 0.1.',
    },
  ],
  HPAScalingPolicy: [
    'A limit on how much the replica count can change in one period.',
    {
      type: 'Unit of the limit: Pods for a number of pods, or Percent for a percentage of the current replicas.',
      value: 'Maximum change per period, in the unit that type specifies. Must be greater than 0.',
      periodSeconds: 'Length of the period, in seconds, from 1 to 1800.',
    },
  ],
  MetricSpec: ['A metric to scale on, and its target value.', sources],
  MetricStatus: ['The latest observed value of a metric.', sources],
  MetricIdentifier: [
    'Identifies a metric by name and labels.',
    { name: 'Name of the metric.', selector: "Label selector that narrows the query to some of the metric's time series." },
  ],
  MetricTarget: [
    'The target value of a metric.',
    {
      type: 'Type of the target: Utilization (set averageUtilization), Value (set value) or AverageValue (set averageValue).',
      value: 'Target for the total value of the metric.',
      averageValue: 'Target for the average value of the metric per pod.',
      averageUtilization:
        "Target for the average usage per pod, as a percentage of the pods' requests. Valid only for Resource and ContainerResource metrics.",
    },
  ],
  MetricValueStatus: [
    'The current value of a metric.',
    {
      value: 'Current total value of the metric.',
      averageValue: 'Current average value of the metric per pod.',
      averageUtilization: "Current average usage per pod, as a percentage of the pods' requests.",
    },
  ],
  ResourceMetricSource: ['A target for the CPU or memory usage of the pods.', { ...resource, ...target }],
  ResourceMetricStatus: ['The current CPU or memory usage of the pods.', { ...resource, ...current }],
  ContainerResourceMetricSource: [
    'A target for the CPU or memory usage of one container in each pod.',
    { ...resource, ...target, ...container },
  ],
  ContainerResourceMetricStatus: [
    'The current CPU or memory usage of one container in each pod.',
    { ...resource, ...current, ...container },
  ],
  PodsMetricSource: ['A target for a custom metric of the pods.', { ...metric, ...target }],
  PodsMetricStatus: ['The current value of a custom metric of the pods.', { ...metric, ...current }],
  ObjectMetricSource: ['A target for a metric of a single object.', { ...object, ...target, ...metric }],
  ObjectMetricStatus: ['The current value of a metric of a single object.', { ...object, ...current, ...metric }],
  ExternalMetricSource: ['A target for a metric from outside the cluster.', { ...metric, ...target }],
  ExternalMetricStatus: ['The current value of a metric from outside the cluster.', { ...metric, ...current }],
})
