/** The distribution of an upstream release. The lab adds the parts that kubeadm leaves to the administrator. */
import { addOnDirectory } from '../../../../manifests/host-paths.js'
import type { UpstreamRelease } from '../../../upstream/release.js'
import { virtualIpOf } from '../addresses.js'
import { binaryDirectory } from '../control-plane-services/unit.js'
import type { Distribution, DistributionLab } from '../distribution.js'
import { upstreamCommands } from '../software/commands.js'
import { upstreamAddOns } from './add-ons.js'
import { copyBinaries } from './binaries.js'
import { installUpstream } from './install.js'
import { startVirtualIp, withInitialAddress } from './virtual-ip.js'

/** The connection tracking table belongs to this machine. Outside its image, as a service, kube-proxy exits if it cannot resize it. */
const sharedConntrack = { conntrack: { maxPerCore: 0 } }

/** Returns the distribution of a lab that was created with this release. */
export function upstreamDistribution(lab: DistributionLab, release: UpstreamRelease): Distribution {
  return {
    installer: 'kubeadm',
    // This check needs the kernel's configuration, which is in the machine's /boot or in a module.
    ignoredChecks: ['SystemVerification'],
    software: { commands: upstreamCommands, systemdCgroups: true },
    tools: () => [],
    bootMessage: 'Starting the hosts, and installing Kubernetes on new ones',
    install: (hosts, connect) => installUpstream(lab, release, hosts, connect),
    kubeadmSettings: () => ({
      clusterFields: { kubernetesVersion: release.version, controlPlaneEndpoint: `${virtualIpOf(lab.state)}:6443` },
      kubeProxy: { ...sharedConntrack, featureGates: lab.state.settings?.kubelet?.featureGates },
      documents: [],
    }),
    init: (host, runInit, signal) => withInitialAddress(lab, host, () => runInit([]), signal),
    afterControlPlaneJoin: (host) => startVirtualIp(lab, host),
    addOns: () => Object.values(upstreamAddOns(lab.state)).flat(),
    installServiceBinaries: (host, names) => copyBinaries(lab, host, release, names, binaryDirectory),
    initCommands: () => [
      `kubeadm init --kubernetes-version ${release.version} --control-plane-endpoint cp-1 --upload-certs --pod-network-cidr 10.244.0.0/16`,
      `kubectl apply -f ${addOnDirectory}`,
    ],
  }
}
