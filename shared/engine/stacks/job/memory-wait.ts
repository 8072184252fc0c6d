/** What a line's job needs of the runner's memory, and the line's wait for it. */
import { memoryNeedOf } from '../../../iac/jobs/memory-need.ts';
import { waitForMemory } from '../../../iac/jobs/tool-job.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import type { StackPrograms } from '../../../model/run/lines/stack-job.ts';
import type { MemoryNeed, ToolPurpose } from '../../../ports/tool-runner.ts';
import { requireToolPorts, type StackContext } from './job.ts';
import { noteMemoryWait } from './lock-wait.ts';

/** Stacks that load the same programs are alike. Any other line is like itself only, until it is edited. */
export function memoryNeedOfLine({ ports, run }: StackContext, { spec }: RunLine, purpose: ToolPurpose): MemoryNeed {
  const line = canonicalJson([spec.id, spec.params]);
  const { weight, digest } = programsOf(spec);
  const alike = `${spec.adapter} ${spec.op} ${digest ?? line}`;
  const need = memoryNeedOf(ports.keys.sealing, run, { weight, own: `${purpose} ${line}`, alike });
  return digest === undefined && purpose === 'apply' ? { ...need, mayRunMore: true } : need;
}

function programsOf(spec: LineSpec): StackPrograms {
  if (spec.kind !== 'stack') return { weight: 'medium' };
  const { programs, limits } = spec.settings;
  // The tools of a cluster load no plugins.
  return programs ?? (limits ? { weight: 'light', digest: '' } : { weight: 'heavy' });
}

/** For a line that writes to the ledger before its job starts. @returns undefined once the runner has set memory aside. */
export async function waitBeforeApply(job: StackContext, line: RunLine): Promise<{ later: number } | undefined> {
  const place = { run: line.run, order: line.spec.order };
  const wait = await waitForMemory(requireToolPorts(job.ports), place, memoryNeedOfLine(job, line, 'apply'));
  if (wait) await noteMemoryWait(job, line, wait.lacksMemory);
  return wait && { later: wait.later };
}
