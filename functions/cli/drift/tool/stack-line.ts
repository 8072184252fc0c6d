import { registry } from '../../../../shared/adapters/registry.ts';
import { ReadRefused } from '../../../../shared/iac/definition/refused-read.ts';
import { defaultToolOf } from '../../../../shared/iac/stack-tools.ts';
import { type ActiveLine, defaultPlanName, defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import type { StackLine } from '../../../../shared/model/op/kinds.ts';
import { stackOpOf } from '../../../../shared/model/op/line-kind.ts';
import { resolveParams } from '../../../../shared/plan/resolve.ts';
import { parseReference } from '../../../../shared/secrets/reference.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { activeLines, type PlanFile, readPlanFile } from '../../checkout/project/plan-file.ts';
import { isFile } from '../../checkout/project/plan-name.ts';
import { releaseContext, resolveRelease } from '../../checkout/release.ts';
import type { Context } from '../../model/context.ts';
import type { DriftInput } from '../../model/input.ts';
import { withEnvironment } from '../read-request.ts';

export interface FoundStack {
  readonly line: StackLine;
  readonly environment: string;
  /** The repository's top folder. */
  readonly root: string;
}

type Selection = Pick<DriftInput, 'member' | 'installation' | 'plan'>;

/** Whether `--member` names a stack that the user's own tool reads. @throws LockkeeperError if the plan file is invalid. */
export function isStackLine(input: Selection, context: Pick<Context, 'cwd'>): boolean {
  return readerOf(input, context) === 'tool';
}

/** The line of a tool without a drift reader is read by a scan of its plan. */
export function withScannedLineAsResource(input: DriftInput, context: Pick<Context, 'cwd'>): DriftInput {
  const { member, ...others } = input;
  return member !== undefined && readerOf(input, context) === 'scan' ? { ...others, resource: member } : input;
}

/** Undefined unless `--member` names a stack. */
function readerOf(
  { member, installation, plan }: Selection,
  { cwd }: Pick<Context, 'cwd'>,
): 'tool' | 'scan' | undefined {
  if (member === undefined || member === defaultPlanName || installation !== undefined) return undefined;
  // Without a default plan file, the member can only be another plan.
  if (plan === defaultPlanPath && !isFile(cwd, plan)) return undefined;
  const line = readPlanFile(cwd, plan).plan.lines.find(({ id }) => id === member);
  if (!line || !stackOpOf(registry.find(line.adapter, line.op))) return undefined;
  return defaultToolOf(line.adapter)?.drift.reader === null ? 'scan' : 'tool';
}

/** @throws ReadRefused if the line is not active in the environment. */
export async function findStackLine(input: DriftInput, { cwd, environment, redactor }: Context): Promise<FoundStack> {
  const { member = '' } = input;
  const file = readPlanFile(cwd, input.plan);
  const selector = withEnvironment(input, environment, environmentsOf(file, member));
  const release = await resolveRelease(selector, environment, cwd);
  const active = activeLines(file, releaseContext(release)).find(({ id }) => id === member);
  const stack = active && stackOpOf(registry.find(active.adapter, active.op));
  if (!active || !stack)
    throw new ReadRefused('no-drift-read', `The plan has no line ${quoted(member)} in ${release.environment}.`);
  const secret = (reference: string): string | undefined => environmentSecret(reference, environment);
  for (const reference of active.secrets) redactor.register(secret(reference) ?? '', reference);
  return { line: stack.of(resolveLocalParams(active, secret)), environment: release.environment, root: release.folder };
}

const environmentsOf = ({ plan }: PlanFile, member: string): readonly string[] =>
  plan.lines.find(({ id }) => id === member)?.environments ?? plan.environments;

/** Other lines' outputs are unknown here, so those variables stay unset and the stack's own defaults apply. */
const resolveLocalParams = ({ params }: ActiveLine, secret: (reference: string) => string | undefined) =>
  resolveParams(params, { output: () => ({ value: undefined, sensitive: true }), secret });

/** A local read resolves only `env://` secrets, and contacts no secret manager. */
function environmentSecret(reference: string, environment: Context['environment']): string | undefined {
  const parsed = parseReference(reference);
  return parsed?.scheme === 'env' ? environment[parsed.name] : undefined;
}
