/** What a drift notice tells its reader to do. Each step is a sentence or two of Markdown. */
import type { RowCheckboxKind } from '../model/dashboard/requested-changes.ts';
import { type CommandContext, completeCommand } from '../model/run/complete-commands.ts';
import { partsAdvice, staysAdvice } from './dashboard/row-text.ts';

/** What reverts a resource's drift: a checkbox, or `drift reconcile`. */
export type Remedy = RowCheckboxKind | 'reconcile';

/** Where a notice's reader can act. */
export interface NoticeTarget {
  /** Completes the suggested commands. */
  readonly commands: CommandContext;
  /** The state is in CI, so commands run there. */
  readonly inCi?: boolean | undefined;
  readonly dashboardUrl?: string | undefined;
}

export interface AdvisedDrift {
  readonly line: string;
  readonly isStack: boolean;
  readonly isMissing: boolean;
  readonly hasParts: boolean;
  /** An apply would leave some or all of the edit. */
  readonly stays: boolean;
  /** Undefined if no apply reverts any of it. */
  readonly remedy: Remedy | undefined;
}

/** Formats untrusted text as code. */
export type Code = (text: string, longest?: number) => string;

type Command = (words: string) => string;

const revertSteps: Readonly<Record<Remedy, (command: Command) => string>> = {
  repair: () => 'select **Repair** on the dashboard.',
  apply: () => 'select **Apply** on the dashboard, which also releases the row’s pending changes.',
  reconcile: (command) => `run ${command('drift reconcile <line>')}, which also releases any pending changes.`,
};

const maxNamed = 3;

const commandFor =
  ({ commands }: NoticeTarget, line: string | undefined, as: Code): Command =>
  (words) =>
    as(completeCommand(`lockkeeper ${words}`, { ...commands, line }), 600);

/** One step for each remedy. If it does not cover all of the drift, it names its lines. */
export function stepsToRevert(news: readonly AdvisedDrift[], at: NoticeTarget, as: Code): string[] {
  const remedies = [...new Set(news.flatMap(({ remedy }) => remedy ?? []))];
  const steps = remedies.map((remedy) => {
    const lines = [...new Set(news.filter((one) => one.remedy === remedy).map(({ line }) => line))];
    const named = lines.slice(0, maxNamed).map((line) => as(line));
    const where = news.some(({ line }) => !lines.includes(line))
      ? ` in ${named.join(', ')}${lines.length > maxNamed ? ' and others' : ''}`
      : '';
    const others = remedy === 'reconcile' && lines.length > 1 ? ' Do the same for the other lines.' : '';
    return `To revert the drift${where}, ${revertSteps[remedy](commandFor(at, lines[0], as))}${others}`;
  });
  return [
    ...steps,
    ...(at.inCi && remedies.includes('reconcile') ? [inCiAdvice] : []),
    ...(news.some(({ hasParts }) => hasParts) ? [partsAdvice] : []),
    ...(news.some(({ stays, hasParts }) => stays && !hasParts) ? [staysAdvice] : []),
  ];
}

const inCiAdvice = 'Run the command in CI: with Run workflow on GitHub, or in the manual job on GitLab.';

/** Suggests absorb or accept, which both refuse a missing resource. A stack's drift has to be absorbed in its own source files. */
export function stepsToKeep(news: readonly AdvisedDrift[], at: NoticeTarget, as: Code): string[] {
  const reverted = news.filter(({ remedy }) => remedy !== undefined);
  if (reverted.length === 0) return [];
  if (reverted.every(({ isStack }) => isStack)) return ['To keep it, update the stack’s source files.'];
  const lines = [...new Set(reverted.filter((one) => !one.isStack && !one.isMissing).map(({ line }) => line))];
  if (lines.length === 0) return ['If a missing resource is no longer needed, remove it from the plan file.'];
  const command = commandFor(at, lines[0], as);
  const others = lines.length > 1 ? ' Do the same for the other lines.' : '';
  return [
    `To copy it into the plan file, run ${command('drift absorb <line>')}.`,
    `To allow it temporarily, run ${command('drift accept <line> --until 7d --reason "why"')}.${others}`,
  ];
}
