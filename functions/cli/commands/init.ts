import { chmodSync, existsSync, realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { registry } from '../../../shared/adapters/registry.ts';
import { LockkeeperError, type Problem } from '../../../shared/errors/error.ts';
import type { DriftItem } from '../../../shared/model/ledger/drift.ts';
import type { LineReport } from '../../../shared/model/run/report.ts';
import { readPlan } from '../../../shared/plan/read.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import { judgeWhere } from '../backends/check-target.ts';
import { type PlanFile, readPlanBytes, readPlanFile } from '../checkout/plan-file.ts';
import { chosen, linesFor, type Taken, type Unmanaged, unmanagedIn } from '../init/adoptable.ts';
import { type Detected, detect } from '../init/detect.ts';
import { addIgnore, missingIgnore } from '../init/git-ignore.ts';
import { withLines } from '../init/insert.ts';
import { flowText } from '../init/line-text.ts';
import { type StackLines, stackLines, stacksWithoutLines } from '../init/stack-lines.ts';
import { type Starter, starterPlan } from '../init/starter.ts';
import type { Surroundings } from '../model/context.ts';
import type { Input } from '../model/input.ts';
import type { Answer, Screen } from '../model/result.ts';
import { findingsText } from '../output/problem-text.ts';
import type { CommandHandler } from './command.ts';
import { runCommand } from './run.ts';

type InitInput = Input<never, 'adopt' | 'dryRun'>;
type RunPlan = () => Promise<Answer>;

export const initCommand: CommandHandler<InitInput> = (input, context) =>
  initialize(input, context, async () => {
    await judgeWhere(input, context.cwd, 'write');
    return runCommand('plan')(input, context);
  });

/** What lies above the lines that init adds. */
const remark = 'Found by `lockkeeper init`, and kept as it is.';

/**
 * Without a plan file: writes one for what the repository's files show. With one: makes a plan, and adds lines that keep what was found and
 * no plan manages (R0.3). Never overwrites; no provider and no secret is read for the former, and nothing but the plan for the latter.
 *
 * @throws LockkeeperError USAGE; what a plan throws.
 */
export async function initialize(invocation: InitInput, { cwd }: Pick<Surroundings, 'cwd'>, runPlan: RunPlan): Promise<Answer> {
  const ignore = missingIgnore(cwd, invocation.stateDir);
  const answer = existsSync(resolve(cwd, invocation.plan)) ? await adopt(invocation, cwd, runPlan) : start(invocation, cwd);
  if (ignore !== undefined && !invocation.dryRun) addIgnore(cwd, ignore);
  if (ignore === undefined) return answer;
  const said = invocation.dryRun ? `+ .gitignore: ${ignore}` : `.gitignore has ${ignore} now.`;
  return { ...answer, document: { ...answer.document, ignored: ignore }, text: (screen) => `${answer.text(screen)}${said}\n` };
}

function start(invocation: InitInput, cwd: string): Answer {
  if ((invocation.adopt ?? []).length > 0)
    throw new LockkeeperError({
      code: 'USAGE',
      message: `There is no ${invocation.plan} to add lines to.`,
      hint: 'Run `lockkeeper init` without --adopt first.',
    });
  const detected = detect(cwd);
  const stacks = stackLines(cwd, detected.found.length > 0);
  const starter = starterPlan(detected, stacks.rows);
  const [mistake] = readPlan(starter.text, invocation.plan, registry).problems;
  if (mistake) throw new LockkeeperError(mistake);
  if (!invocation.dryRun) writeNew(resolve(cwd, invocation.plan), starter.text, invocation.plan);
  const { found, unsupported } = detected;
  const { todo, assumed, text } = starter;
  return {
    exit: 0,
    document: {
      created: !invocation.dryRun,
      path: invocation.plan,
      detected: { found, unsupported, todo, assumed, ...(stacks.lines.length === 0 ? {} : { stacks: stacks.lines }) },
      added: [],
      warnings: stacks.warnings,
      ...(invocation.dryRun ? { dryRun: true, text } : {}),
    },
    text: (screen) => startText(invocation, detected, starter, stacks, screen),
  };
}

const nextWithStacks =
  'Next: allow stacks in lockkeeper.yaml (at least `version: 1` and `environments: { production: { stacks: {} } }`) and commit it to the default branch. Then run `lockkeeper plan --env production`.';

function startText(
  { plan, dryRun }: InitInput,
  { found, unsupported }: Detected,
  { text, todo, assumed }: Starter,
  stacks: StackLines,
  { paint, columns }: Screen,
): string {
  const roots = stacks.lines.map(({ id, adapter, params }) => `${paint('done', '=')} ${id}: ${params['tool'] ?? adapter} in ${plain(String(params['path']))}`);
  const notes = stacks.warnings.map(({ message }) => `${paint('open', '?')} ${message}`);
  const seen = found.map(({ name, evidence }) => `${paint('done', '=')} ${name}: ${evidence.map((one) => plain(one)).join(', ')}`);
  const others = unsupported.map(({ name, evidence, pointer }) => `${paint('open', '?')} ${name}: ${evidence.map((one) => plain(one)).join(', ')}. ${pointer}`);
  const guess = assumed ? [`${paint('open', '?')} No provider was found: Neon and Vercel are a guess.`] : [];
  const fill = todo.map(({ path, placeholder, hint }) => `${paint('open', '?')} Fill in ${path} (${placeholder}). ${hint}`);
  const next =
    roots.length > 0
      ? nextWithStacks
      : `Next: ${todo.length > 0 ? 'fill that in, then ' : ''}\`lockkeeper validate\`, and \`lockkeeper apply --sim\` to try it where nothing is real.`;
  const made = dryRun ? `${plan} would be:\n\n${text}` : `${paint('done', '+')} ${plan} is written.`;
  const said = (rows: readonly string[]): string => wrapLines(rows.join('\n'), columns);
  // The file itself is shown as it would be written.
  return `${[said([...seen, ...roots, ...others, ...guess]), dryRun ? made : said([made]), said([...notes, ...fill, next])].filter((part) => part !== '').join('\n')}\n`;
}

async function adopt(invocation: InitInput, cwd: string, runPlan: RunPlan): Promise<Answer> {
  const file = readPlanFile(cwd, invocation.plan);
  const seen = await runPlan();
  const report = seen.document as unknown as { environment?: string; drift?: readonly DriftItem[]; lines?: readonly LineReport[] };
  const { environment, drift, lines } = report;
  // A plan that never came to look at anything has its problem and nothing else.
  if (environment === undefined || drift === undefined || lines === undefined) return seen;
  const found = chosen(unmanagedIn({ drift, lines }), invocation.adopt ?? []);
  const ids = file.plan.lines.map(({ id }) => id);
  const { taken, left } = linesFor(found, registry, { environment, ids });
  const paths = file.plan.lines.map(({ params }) => params['path']);
  const warnings = [...left.map(unadoptable), ...lines.flatMap(notLooked), ...stacksWithoutLines(cwd, paths)];
  if (taken.length === 0) return adopted(invocation, [], warnings, '');
  const { bytes, added } = withLines(
    file.bytes,
    taken.map(({ line }) => line),
    remark,
  );
  judgeResult(file, bytes, taken);
  if (!invocation.dryRun) replace(cwd, file, bytes);
  return adopted(invocation, taken, warnings, added);
}

function adopted({ plan, dryRun }: InitInput, taken: readonly Taken[], warnings: readonly Problem[], text: string): Answer {
  const added = taken.map(({ line: { id, adapter, op }, keys }) => ({ id, adapter, op, keys }));
  const resources = count(taken.flatMap(({ keys }) => keys).length, 'resource');
  return {
    exit: 0,
    document: { created: false, path: plan, detected: null, added, warnings, ...(dryRun ? { dryRun: true, text } : {}) },
    text: (screen) => {
      const noted = findingsText(warnings, screen);
      if (added.length === 0) return `${noted}${screen.paint('done', '=')} Nothing is there that ${plan} could take over; it stays as it is.\n`;
      const lines = added.map(
        ({ id, adapter, op, keys }) => `${screen.paint('done', '+')} ${id} (${adapter}.${op}): ${keys.map((key) => plain(key)).join(', ')}\n`,
      );
      const rest = dryRun
        ? `${plan} would have this in addition:\n\n${text.replaceAll('\r', '')}\n`
        : `${count(added.length, 'line')} with ${resources} added to ${plan}. Next: \`lockkeeper plan\` shows them, \`lockkeeper apply\` records them as adopted.\n`;
      return `${noted}${lines.join('')}${rest}`;
    },
  };
}

const unadoptable = ({ adapter, op, label }: Unmanaged): Problem => ({
  code: 'ADOPT_REQUIRED',
  message: `${label} is not managed, and ${adapter}.${op} has no line that would keep it as it is.`,
  hint: 'Write a line for it, or leave it alone.',
});

const notLooked = ({ id, status, problem }: LineReport): Problem[] =>
  status === 'error' && problem ? [{ ...problem, message: `Line ${id} could not be looked at, nor what lies beside it: ${problem.message}` }] : [];

/** What is written is read back first: every line that was there, and the new ones after them. */
function judgeResult({ path, plan }: PlanFile, bytes: Buffer, taken: readonly Taken[]): void {
  const { plan: after, problems } = readPlan(bytes, path, registry);
  const wanted = [...plan.lines.map(({ id }) => id), ...taken.map(({ line }) => line.id)];
  const same = JSON.stringify(after?.lines.map(({ id }) => id)) === JSON.stringify(wanted);
  if (same && problems.length === 0) return;
  const names = taken.map(({ line }) => line.id).join(', ');
  const message = `The lines ${names} cannot be added to ${path} without a mistake${problems[0] ? `: ${problems[0].message}` : ''}.`;
  throw new LockkeeperError({
    code: 'USAGE',
    message,
    hint: `Nothing was written. Name some of them with --adopt, or add by hand: ${taken.map(({ line }) => flowText(line)).join(' ')}`,
  });
}

function writeNew(path: string, text: string, name: string): void {
  try {
    writeFileSync(path, text, { flag: 'wx' });
  } catch (error) {
    throw new LockkeeperError({ code: 'USAGE', message: `${name} cannot be written: ${(error as Error).message}` }, { cause: error });
  }
}

/** Puts the new file in the old one's place at once, unless that was edited while the plan was made. */
function replace(cwd: string, { path, bytes }: PlanFile, after: Buffer): void {
  if (!readPlanBytes(cwd, path).equals(bytes))
    throw new LockkeeperError({ code: 'USAGE', message: `${path} was edited while it was planned.`, hint: 'Nothing was written. Run the command again.' });
  const target = realpathSync(resolve(cwd, path));
  const beside = `${target}.${process.pid}`;
  writeFileSync(beside, after, { flag: 'wx' });
  chmodSync(beside, statSync(target).mode & 0o777);
  renameSync(beside, target);
}
