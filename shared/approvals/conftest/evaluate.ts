import { isDeepStrictEqual } from 'node:util';
import { canonicalJson } from '../../json/canonical-json.ts';
import { sha256OfParts } from '../../json/sha256.ts';
import { type PlanDocument, planDigest } from '../../model/approval/plan-document.ts';
import type { ConftestPolicy } from '../../model/config/policy.ts';
import { type Finding, maxFindings, notEvaluated } from '../../model/iac/conftest-work.ts';
import type { Run } from '../../model/run/run.ts';
import type { Key } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import {
  type Evaluation,
  evaluationKey,
  readEvaluation,
  type StoredEvaluation,
  saveEvaluation,
} from '../../store/approvals/conftest-evaluation.ts';
import { readDetail, storeDetail } from '../../store/runs/lines/detail.ts';
import { finishJob } from './job.ts';
import { type PolicyFiles, readPolicyFiles, storeJobSource } from './job-source.ts';
import { collectInputs, type PlanInputs } from './plan-input.ts';

export interface ConftestQuery {
  readonly run: Run;
  readonly document: PlanDocument;
  readonly environment: string;
  readonly settings: ConftestPolicy;
}

/**
 * What the default branch's current Rego policies say about a plan. Findings are stored with the plan's digest and the
 * policies' files, and a job runs again only if those differ. During a GitHub outage the last policies count.
 * @throws StillWorking until the job has ended.
 */
export async function evaluatePolicies(ports: Ports, query: ConftestQuery): Promise<readonly Finding[]> {
  const { run, document, environment } = query;
  const key = evaluationKey(run.id, planDigest(document), environment);
  const stored = await readEvaluation(ports.table, key);
  const current = ports.codeHost.unverified ? stored : await withCurrentPolicies(ports, query, key, stored);
  if (!current) return [notEvaluated('the default branch cannot be read')];
  return (current.open ? await finishJob(ports, run, key, current, current.open) : current).findings;
}

async function withCurrentPolicies(
  ports: Ports,
  query: ConftestQuery,
  key: Key,
  stored: StoredEvaluation | undefined,
): Promise<StoredEvaluation | undefined> {
  const { run, document, settings } = query;
  const tip = await ports.codeHost.defaultTip(run.repository);
  if (tip === undefined) return undefined;
  // mutation-point: conftest.current-policies
  if (stored?.tip === tip && isDeepStrictEqual(stored.settings, settings)) return stored;
  // mutation-point: conftest.default-branch
  const files = await readPolicyFiles(ports, run, tip, settings);
  const tree = treeDigest(settings, files);
  if (stored?.tree === tree) return saveEvaluation(ports, key, { ...stored, tip });
  const inputs = stored?.inputs ?? (await storeDetail(ports, run.id, await collectInputs(ports, run, document)));
  const begun = await begin(ports, run, files, await readDetail<PlanInputs>(ports, inputs));
  return saveEvaluation(ports, key, { version: stored?.version, inputs, settings, tip, tree, ...begun });
}

const treeDigest = (settings: ConftestPolicy, files: PolicyFiles): string =>
  sha256OfParts([
    canonicalJson(settings),
    ...(typeof files === 'string' ? [files] : files.flatMap(({ path, body }) => [`${path}\0${body.length}\0`, body])),
  ]);

async function begin(
  ports: Ports,
  run: Run,
  files: PolicyFiles,
  inputs: PlanInputs | undefined,
): Promise<Pick<Evaluation, 'findings' | 'open'>> {
  if (typeof files === 'string') return { findings: [notEvaluated(files)] };
  if (!inputs) return { findings: [notEvaluated('the stored plan is missing or was altered')] };
  const open = { ...(await storeJobSource(ports, run, files, inputs)), lost: 0 };
  const unread = inputs.stacks.map(({ line }) => line).filter((line) => !open.stacks.includes(line));
  const why = 'the line’s plan is too large, has expired or was made before `conftest` was set';
  const findings = [...inputs.missing, ...unread].slice(0, maxFindings).map((line) => notEvaluated(why, line));
  return { findings, open };
}
