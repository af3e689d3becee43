/** Describes the state of a test cluster for a test that has failed. It is loaded only then, because the doctor is large. */
import type { Clock } from '../base/clock.js'
import { escapeLine } from '../base/terminal-text.js'
import type { Client } from '../client/client.js'
import { checks } from '../doctor/checks/checks.js'
import { viewCluster } from '../doctor/reads/cluster-view.js'
import { diagnose } from '../doctor/verdict/diagnose.js'
import { examine } from '../doctor/findings/examination.js'
import { redactedReport } from '../doctor/redaction/report.js'
import { takeSnapshot } from '../doctor/snapshot/snapshot.js'
import { subjectText } from '../doctor/objects/subject.js'
import { youngObjects } from '../doctor/signs/too-young.js'

/** Returns the doctor's findings as lines. */
export async function findingLines(client: Client, clock: Clock): Promise<string[]> {
  const cluster = await takeSnapshot(viewCluster(client, { nowMs: clock.now() }))
  const [examination, young] = await Promise.all([examine(checks, cluster), youngObjects(cluster)])
  const { causes, tooYoung } = redactedReport(diagnose([{ ...examination, young }]), cluster)
  return [
    ...causes
      .filter(({ isRisk }) => !isRisk)
      .flatMap(({ cause, evidence, advice }) => [cause, ...[...evidence, advice].map((line) => `  ${line}`)]),
    ...tooYoung.map((object) => `${subjectText(object)} is not healthy yet: ${object.state}`),
  ].map(escapeLine)
}
