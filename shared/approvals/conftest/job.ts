import { requireToolPorts } from '../../engine/stacks/job/job.ts';
import { problemOf, StillWorking } from '../../errors/error.ts';
import { openCheckout } from '../../iac/checkout/checkout.ts';
import { maxSourceBytes } from '../../iac/checkout/source-size.ts';
import { packedFiles, TarError, type TarFile } from '../../iac/checkout/tar-file.ts';
import { resolvePath, type SourceTree, sourceTree } from '../../iac/checkout/tree.ts';
import { decryptObject } from '../../iac/jobs/encrypted-object.ts';
import { memoryNeedOf } from '../../iac/jobs/memory-need.ts';
import { sourcesPrefix, storeEncryptedObject, unwrapObjectKey } from '../../iac/jobs/stored-object.ts';
import { advanceToolJob, type ToolJobProgress, type ToolRecordStore } from '../../iac/jobs/tool-job.ts';
import { sha256 } from '../../json/sha256.ts';
import type { ConftestPolicy } from '../../model/config/policy.ts';
import {
  type ConftestResult,
  type ConftestWork,
  conftestResult,
  type Finding,
  notEvaluated,
  planInputPath,
  stackInputPath,
} from '../../model/iac/conftest-work.ts';
import type { EncryptedArtifact } from '../../model/iac/encrypted-artifact.ts';
import type { Run } from '../../model/run/run.ts';
import type { Key } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import {
  type OpenEvaluation,
  type StoredEvaluation,
  saveEvaluation,
} from '../../store/approvals/conftest-evaluation.ts';
import type { PlanInputs } from './plan-input.ts';

const timeLimitMs = 5 * 60_000;
const maxJobs = 3;
/** No line has this position, so the end of the job wakes none. */
const order = 99_999;
/** Free memory wakes no line either. */
const longestPollSeconds = 10;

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
  const need = memoryNeedOf(ports.keys.sealing, run, { weight: 'light', own: '', alike: 'conftest' });
  const request = { purpose: 'plan', timeLimitMs, need, work, result: conftestResult } as const;
  const ended = await advanceToolJob(requireToolPorts(ports), store, request);
  if ('later' in ended) throw new StillWorking('Conftest is running', Math.min(ended.later, longestPollSeconds));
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

/** The files that Conftest loads, or why there are none. */
export type PolicyFiles = readonly TarFile[] | string;

/** @param tip the default branch's. @throws the code host's error, if trying again may help. */
export async function readPolicyFiles(
  { codeHost }: Pick<Ports, 'codeHost'>,
  { repository }: Pick<Run, 'repository'>,
  tip: string,
  settings: ConftestPolicy,
): Promise<PolicyFiles> {
  try {
    const tree = sourceTree(openCheckout(await codeHost.archive(repository, tip, 'committed')));
    const parts = [
      ...settings.policy.map((path) => filesAt(tree, path, /\.rego$/, 'Rego')),
      ...settings.data.map((path) => filesAt(tree, path, /\.(?:json|ya?ml)$/, 'JSON or YAML')),
    ];
    const files = parts.flatMap((part) => (typeof part === 'string' ? [] : part));
    return (
      parts.find((part) => typeof part === 'string') ?? [...new Map(files.map((file) => [file.path, file])).values()]
    );
  } catch (error) {
    if (!(error instanceof TarError) && problemOf(error).code !== 'SOURCE_TOO_LARGE') throw error;
    return `the default branch cannot be read: ${(error as Error).message}`;
  }
}

/** Follows links, and copies their targets to the link's place. */
function filesAt(tree: SourceTree, root: string, wanted: RegExp, kind: string): TarFile[] | string {
  const files: TarFile[] = [];
  const visit = (path: string, above: readonly string[]): string | undefined => {
    const target = resolvePath(tree, '.', path) ?? path;
    const [file, gap] = [tree.files.get(target), tree.gaps.get(target)];
    if (gap && (gap.folder || wanted.test(path))) return `${gap.path} is ${gap.reason}`;
    if (file && wanted.test(path) && !isUnitTest(path, file)) files.push({ path, body: file.body });
    const names = above.includes(target) ? [] : [...(tree.folders.get(target) ?? [])].sort();
    return names.map((name) => visit(`${path}/${name}`, [...above, target])).find((why) => why !== undefined);
  };
  return visit(root, []) ?? (files.length > 0 ? files : `the default branch has no ${kind} file at ${root}`);
}

/** Tests may use built-ins that policies may not. A file that also has a rule is kept, whatever its name. */
const isUnitTest = (path: string, { body }: TarFile): boolean =>
  path.endsWith('_test.rego') && !/^(?:deny|violation|warn)/m.test(Buffer.from(body).toString('utf8'));

/** Stores a job's source. `stacks` are those whose plan it holds. */
export async function storeJobSource(
  ports: Ports,
  run: Run,
  policies: readonly TarFile[],
  inputs: PlanInputs,
): Promise<{ readonly source: EncryptedArtifact; readonly stacks: readonly string[] }> {
  const files = [...policies, { path: planInputPath, body: Buffer.from(JSON.stringify(inputs.plan)) }];
  const stacks: string[] = [];
  let room = maxSourceBytes;
  for (const { line, json } of inputs.stacks) {
    const body = await readStackPlan(ports, json);
    if (!body || body.length > room) continue;
    room -= body.length;
    files.push({ path: stackInputPath(line), body });
    stacks.push(line);
  }
  const prefix = `${sourcesPrefix}${run.id}/`;
  return { source: await storeEncryptedObject(ports, prefix, ports.ids.fresh(), packedFiles(files)), stacks };
}

/** Undefined if it has expired, was altered or has an earlier key. */
async function readStackPlan({ objects, keys }: Ports, json: EncryptedArtifact): Promise<Buffer | undefined> {
  const stored = await objects.get(json.object);
  try {
    const bytes = stored && decryptObject(stored.body, unwrapObjectKey(keys, json));
    return bytes && sha256(bytes) === json.sha256 ? bytes : undefined;
  } catch (error) {
    if (problemOf(error).code === 'SEAL_UNREADABLE') return undefined;
    throw error;
  }
}
