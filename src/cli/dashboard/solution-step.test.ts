import { expect, it } from 'vitest'
import { solutionStep } from './solution-step.js'

it.each([
  ['command', 'kubectl get pods -A'],
  ['command', 'kubectl set env deployment/thumbnails CACHE_MB=32'],
  ['command', 'KUBECONFIG=$HOME/config kubectl get nodes'],
  ['command', 'kubectl apply -f - <<EOF\nprotocol: TCP\nEOF'],
  ['template', 'quorate start NODE'],
  ['template', 'quorate logs kube-apiserver/NODE --tail 5'],
  ['prose', 'On each control plane node: systemctl enable --now kube-scheduler'],
])('recognizes a %s in %j', (kind, text) => {
  expect(solutionStep(text, 'shop')).toEqual({ kind, text })
})

it("fills in the cluster's name", () => {
  expect(solutionStep('quorate etcd defrag -c CLUSTER', 'shop')).toEqual({ kind: 'command', text: 'quorate etcd defrag -c shop' })
})
