import { type Finding, withReason } from '../../findings/check.js'
import { grouped } from '../../objects/workloads.js'

/** Returns the sentence of a mistake that several nodes can share. `after` starts with a space or a comma. */
export function causeOnNode(before: string, node: string, after: string, reason?: string): Pick<Finding, 'cause' | 'summary' | 'onNode'> {
  const onNode = { before, node, after: reason ? `${after}: ${reason}` : after }
  return { ...withReason(`${before} on ${node}${after}`, reason), onNode }
}

/** Merges findings whose causes differ only in the node's name, because one change that was rolled out to several nodes is one fault. */
export function mergeAcrossNodes(findings: readonly Finding[]): readonly Finding[] {
  return grouped(findings, mistakeKey).map((group) => {
    const [{ onNode, ...first }] = group
    const nodes = group.map((each) => each.onNode?.node).join(', ')
    return {
      ...first,
      cause: onNode ? causeOnNode(onNode.before, nodes, onNode.after).cause : first.cause,
      about: group.flatMap(({ about }) => about),
      commands: group.flatMap(({ commands = [] }) => commands),
    }
  })
}

function mistakeKey({ isRisk, cause, onNode }: Finding): string {
  // Ignore the directory of a `quorate up` node, which is part of each path.
  return `${isRisk} ${onNode ? (onNode.before + onNode.after).replaceAll(`/${onNode.node}/`, '/') : cause}`
}
