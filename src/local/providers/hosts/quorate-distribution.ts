/** The distribution of Quorate's own components. Every host already has them, and `quorate init` sets up the virtual IP and most add-ons. */
import { compactNodesGate, timersGate } from '../../../adm/config/feature-gates.js'
import { settingsCheck } from '../../../adm/config/review/findings.js'
import { kubeletSpec } from '../../../adm/service/kubelet-service.js'
import { unitText } from '../../../adm/service/systemd.js'
import { defaultStorageClass } from '../../../controllers/host-path-provisioner/manifests.js'
import { inTreeProvisionerName } from '../../../controllers/host-path-provisioner/objects.js'
import { jsonRequestBytes } from '../../../manifests/etcd.js'
import { nativeImage } from '../../../manifests/images.js'
import { addOnArgs, loadBalancerCidr } from '../../config/layout/components.js'
import { type ImageFile, tar } from '../../images/tar.js'
import { addOnFiles, commonAddOns } from './add-on-files.js'
import { virtualIpOf } from './addresses.js'
import type { Distribution, DistributionLab } from './distribution.js'
import type { LabState } from './lab-state.js'
import { quorateCommands } from './software/commands.js'
import { unpackFiles } from './software/files.js'
import type { HostSoftware } from './software/prepare.js'
import { borrowed } from './software/programs.js'
import { componentCommand } from './tools/shell.js'

export const quorateSoftware: HostSoftware = { commands: quorateCommands, systemdCgroups: false }

const disabledNetwork = { apiVersion: 'quorate.dev/v1alpha1', kind: 'NetworkConfiguration', disabled: true }

/** Returns the unit that courses enable before `init` or `join`, which override it with their own in /etc. */
function packagedKubeletUnit(): ImageFile {
  const content = unitText({ ...kubeletSpec, dropIn: undefined }, { node: borrowed.node, entry: '/usr/local/bin/quorate' })
  return { path: 'usr/lib/systemd/system/kubelet.service', content }
}

function clusterFields({ settings, replacesKind }: LabState): object {
  if (settings?.compact) return { featureGates: { [compactNodesGate]: true } }
  return replacesKind ? { featureGates: { [timersGate]: false } } : {}
}

export function quorateDistribution(lab: DistributionLab): Distribution {
  return {
    installer: 'quorate',
    // `up` has reviewed a new lab's settings, and those of an existing lab must not keep a node from joining.
    ignoredChecks: [settingsCheck],
    software: quorateSoftware,
    tools: ({ role }) => [
      componentCommand('kubelet'),
      ...(role === 'etcd' ? [] : [packagedKubeletUnit()]),
      ...(lab.state.init ? [] : addOnFiles(commonAddOns(lab.state, nativeImage))),
    ],
    bootMessage: 'Starting the hosts',
    kubeadmSettings: () => ({
      componentArgs: addOnArgs(loadBalancerCidr('hosts', lab.state.portBlock)),
      clusterFields: clusterFields(lab.state),
      etcdArgs: lab.state.replacesKind ? [{ name: 'max-request-bytes', value: String(jsonRequestBytes) }] : [],
      documents: lab.state.settings?.noPodNetwork ? [disabledNetwork] : [],
    }),
    init: (_host, runInit) => runInit([`--virtual-ip=${virtualIpOf(lab.state)}`]),
    addOns: () => [defaultStorageClass(inTreeProvisionerName)],
    async installServiceBinaries(host, names) {
      await host.must(['sh', '-ec', unpackFiles], { stdin: tar(names.map(componentCommand)) })
    },
    initCommands: () => [`quorate init --virtual-ip ${virtualIpOf(lab.state)} --upload-certs --pod-network-cidr 10.244.0.0/16`],
  }
}
