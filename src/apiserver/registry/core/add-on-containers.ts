/** Recognizes the containers of Quorate's kube-proxy and pod network, which stay privileged with --allow-privileged=false. */
import type { Container, PodSpec, VolumeMount } from '../../../api/types/core-v1.js'

const addOnImage = /^quorate\/(kube-proxy|network):[\w.-]+$/
/** Other variables, such as NODE_OPTIONS, LD_PRELOAD and PATH, can load any code. */
const harmlessVariable = /^(NODE_NAME|KUBERNETES_SERVICE_(HOST|PORT)|(HTTPS?|NO)_PROXY|(https?|no)_proxy)$/
/** The directories for configuration and state. A volume elsewhere could replace a program or a library. */
const dataPath = /^\/(var\/lib|var\/run|run|etc\/cni)(\/[\w-][\w.-]*)+\/?$/
const kernelModules = '/lib/modules'

/** Returns true if the container runs the add-on's program, and has none of the settings that would run other code in it. */
export function runsOnlyAddOn(container: Container, { volumes = [] }: PodSpec): boolean {
  const { image = '', command = [], env = [], envFrom = [], volumeMounts = [], lifecycle } = container
  const [, program] = addOnImage.exec(image) ?? []
  if (!program || ![program, `/usr/local/bin/${program}`].includes(command[0] ?? program)) return false
  const actions = [container.startupProbe, container.livenessProbe, container.readinessProbe, lifecycle?.postStart, lifecycle?.preStop]
  const isHarmless = ({ name, mountPath, subPath, subPathExpr }: VolumeMount): boolean => {
    if (mountPath !== kernelModules) return dataPath.test(mountPath)
    return !subPath && !subPathExpr && volumes.find((volume) => volume.name === name)?.hostPath?.path === kernelModules
  }
  return (
    !actions.some((action) => action?.exec) &&
    envFrom.length === 0 &&
    env.every(({ name }) => harmlessVariable.test(name)) &&
    volumeMounts.every(isHarmless)
  )
}
