import { requireToolPorts } from '../../engine/stacks/job/job.ts';
import { StillWorking } from '../../errors/retry-later.ts';
import { unwrapObjectKey } from '../../iac/jobs/stored-object.ts';
import { advanceToolJob, type ToolJobProgress, type ToolRecordStore } from '../../iac/jobs/tool-job.ts';
import {
  type ConftestResult,
  type ConftestWork,
  conftestResult,
  type Finding,
  notEvaluated,
} from '../../model/iac/conftest-work.ts';
import type { Run } from '../../model/run/run.ts';
import type { Key } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import {
  type OpenEvaluation,
  type StoredEvaluation,
  saveEvaluation,
} from '../../store/approvals/conftest-evaluation.ts';

const timeLimitMs = 5 * 60_000;
const maxJobs = 3;
/** No line has this position, so the end of the job wakes none. */
const order = 99_999;

/**
 * Advances the evaluation's job and stores its findings. The job has a build of its own, no role and no variables.
 * @throws StillWorking until it has ended.
 */
export async function finishJob(
  ports: Ports,
  run: Run,
  key: Key,
  stored: StoredEvaluation,
  open: OpenEvaluation,
): Promise<StoredEvaluation> {
  let latest = stored;
  const store: ToolRecordStore = {
    found: open.job,
    // The job belongs to the plan, so it outlasts a change of round or phase.
    of: { run: run.id, round: 0, phase: 'planning' },
    order,
    async save(job) {
      latest = await saveEvaluation(ports, key, { ...latest, open: { ...open, job } });
      return store;
    },
    saveAbandoned: async () => store,
  };
  const work = async (): Promise<ConftestWork> => ({
    format: 1,
    tool: 'conftest',
    do: 'plan',
    root: { path: '.' },
    source: unwrapObjectKey(ports.keys, open.source),
    settings: stored.settings,
    stacks: open.stacks,
    variables: {},
    secretVariables: [],
    environment: {},
    mask: [],
    timeoutMs: timeLimitMs,
  });
  const request = { purpose: 'plan', timeLimitMs, work, result: conftestResult } as const;
  const ended = await advanceToolJob(requireToolPorts(ports), store, request);
  if ('later' in ended) throw new StillWorking('Conftest is running', ended.later);
  if ('lost' in ended && !ended.refusal && open.lost + 1 < maxJobs) {
    const { source, stacks, lost } = open;
    await saveEvaluation(ports, key, { ...latest, open: { source, stacks, lost: lost + 1 } });
    throw new StillWorking('Conftest is started again', 1);
  }
  const { open: _open, findings, ...rest } = latest;
  const added = findingsOf(ended).map(({ verdict, ...texts }) => ({ verdict, ...ports.redactor.maskJson(texts) }));
  return saveEvaluation(ports, key, { ...rest, findings: [...added, ...findings] });
}

function findingsOf(ended: Exclude<ToolJobProgress<ConftestResult>, { later: number }>): readonly Finding[] {
  // mutation-point: conftest.lost-job
  if ('lost' in ended) return [notEvaluated(ended.refusal?.message ?? 'its job ended without a result')];
  return ended.outcome.did === 'failed' ? [notEvaluated(ended.outcome.message)] : ended.outcome.findings;
}
