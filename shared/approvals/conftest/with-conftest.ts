import { isDeepStrictEqual } from 'node:util';
import { canonicalJson } from '../../json/canonical-json.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { sha256OfParts } from '../../json/sha256.ts';
import { type PlanDocument, planDigest, wouldWrite } from '../../model/approval/plan-document.ts';
import { type Denial, type EffectVerdict, type Ruling, strictest } from '../../model/approval/ruling.ts';
import type { ConftestPolicy, Policy } from '../../model/config/policy.ts';
import { verdicts } from '../../model/config/rule.ts';
import { type Finding, maxFindings, notEvaluated } from '../../model/iac/conftest-work.ts';
import type { Run } from '../../model/run/run.ts';
import { environmentPolicy } from '../../policy/policy.ts';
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
import { foreignText } from '../../text/quoted.ts';
import { finishJob, type PolicyFiles, readPolicyFiles, storeJobSource } from './job.ts';
import { collectInputs, type PlanInputs } from './plan-input.ts';

/**
 * Adds what each environment's Rego policies say to a ruling. Findings only ever make it stricter.
 * @throws StillWorking while Conftest runs.
 */
export async function withConftest(
  ports: Ports,
  run: Run,
  policy: Policy,
  document: PlanDocument,
  ruling: Ruling,
): Promise<Ruling> {
  let joined = ruling;
  for (const environment of new Set([run.environment, ...(run.settings.protects ?? [])])) {
    const settings = environmentPolicy(policy, environment).conftest;
    if (!settings || !wouldWrite(document)) continue;
    const findings = await evaluatePolicies(ports, { run, document, environment, settings });
    // A policy may use `line` for something else, such as a position in a file.
    const placed = findings.map((one) => ({ ...one, line: document.lines.find(({ id }) => id === one.line)?.id }));
    joined = addFindings(joined, placed, environment);
  }
  return joined;
}

function addFindings(ruling: Ruling, findings: readonly Finding[], environment: string): Ruling {
  if (findings.length === 0) return ruling;
  const reviewed = new Set(findings.filter(({ verdict }) => verdict === 'review').map(ruleOf));
  const effects = [...findings.map(verdictOf), ...ruling.effects];
  return {
    ...ruling,
    // mutation-point: conftest.verdict
    verdict: strictest([ruling.verdict, ...findings.map(({ verdict }) => verdict)]),
    effects: effects.toSorted((a, b) => verdicts.indexOf(b.verdict) - verdicts.indexOf(a.verdict)),
    denials: [...ruling.denials, ...findings.filter(({ verdict }) => verdict === 'deny').map(denialOf)],
    reviews: [...ruling.reviews, ...[...reviewed].map((rule) => ({ rule, environment }))],
    allowedBy: [],
  };
}

const ruleOf = ({ rule }: Finding): string => (rule === undefined ? 'conftest' : `conftest ${rule}`);
const phraseOf = ({ message }: Finding): string => foreignText(message).replace(/\.$/, '');

function verdictOf(finding: Finding): EffectVerdict {
  const { verdict, rule, line = '', resource } = finding;
  const source =
    rule === undefined
      ? 'Conftest could not evaluate the plan'
      : `${verdict === 'deny' ? 'denied by' : 'warning of'} rule "${ruleOf(finding)}"`;
  return {
    line,
    ...definedFields({ resource }),
    verdict,
    rules: [ruleOf(finding)],
    reason: `${source}: ${phraseOf(finding)}`,
  };
}

function denialOf(finding: Finding): Denial {
  const { line, resource } = finding;
  const what = [resource, line && `line ${line}`].filter(Boolean).join(' in ') || 'the plan';
  const message = `Rule "${ruleOf(finding)}" denies ${foreignText(what)}: ${phraseOf(finding)}.`;
  return { rule: ruleOf(finding), ...definedFields({ line, resource }), message };
}

interface ConftestQuery {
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
async function evaluatePolicies(ports: Ports, query: ConftestQuery): Promise<readonly Finding[]> {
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
