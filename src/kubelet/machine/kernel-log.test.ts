import { describe, expect, it } from 'vitest'
import { OomLines } from './kernel-log.js'

const victims = (lines: readonly string[]) => {
  const oom = new OomLines()
  return lines.flatMap((line) => oom.next(line) ?? [])
}
const begins = '4,26064,20211963961,-;tail invoked oom-killer: gfp_mask=0xcc0(GFP_KERNEL), order=0, oom_score_adj=999'
const killed = (pid: number, name: string) => `3,26187,20211964542,-;Out of memory: Killed process ${pid} (${name}) total-vm:26280kB, UID:0`
const chosen = (memcg: string) =>
  `6,26186,20211964516,-;oom-kill:constraint=CONSTRAINT_NONE,nodemask=(null),cpuset=/,mems_allowed=0,${memcg},task=tail,pid=5,uid=0`

describe('OOM kills in the kernel log', () => {
  it('reports the victim of each system OOM', () => {
    const once = [begins, '6,1,2,-;Mem-Info:', chosen('global_oom,task_memcg=/')]
    expect(victims([...once, killed(5, 'tail'), ...once, killed(6, 'a (b) c')])).toEqual([
      { pid: 5, process: 'tail' },
      { pid: 6, process: 'a (b) c' },
    ])
  })

  it('ignores an OOM caused by a cgroup limit', () => {
    expect(victims([begins, chosen('oom_memcg=/kubepods/pod1,task_memcg=/kubepods/pod1/c'), killed(5, 'tail')])).toEqual([])
  })
})
