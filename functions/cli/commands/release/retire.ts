import { typedRepositoryPattern } from '../../../../events/retire-command.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import { type Advice, adviceFrom } from '../../../../shared/errors/advice.ts';
import { usageError, withAdvice } from '../../../../shared/errors/error.ts';
import { describeEntry } from '../../../../shared/model/kinds/entry-kinds.ts';
import type { Entry } from '../../../../shared/model/ledger/entry.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { count } from '../../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../../shared/render/text/wrap.ts';
import { occupiedScopes } from '../../../../shared/store/repositories/repository-scopes.ts';
import { readerOf, type Store } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import type { Retirement } from '../../backends/backend.ts';
import type { Input } from '../../model/input.ts';
import { exitOfReport, problemOfReport } from '../../output/exit-code.ts';
import type { CommandHandler } from '../command.ts';

type RetireInput = Input<'repository', 'forget' | 'yes'>;

/** Lists the resources of a repository that GitHub no longer has and, with `--yes`, destroys or forgets them. */
export const retireCommand: CommandHandler<RetireInput> = (input, { backend }) =>
  backend.retire(input.repository, retireAction(input), (store, retirement) => retireResult(store, retirement, input));

/** @throws LockkeeperError USAGE */
export function retireAction(input: RetireInput): 'check' | 'destroy' | 'forget' {
  const { repository, forget, yes } = input;
  if (!typedRepositoryPattern.test(repository))
    throw usageError('The repository must be given as owner/name or as its numeric id.', {
      verb: 'help',
      name: 'retire',
    });
  return yes ? (forget ? 'forget' : 'destroy') : 'check';
}

const fates = {
  delete: 'delete, unless another repository uses it',
  keep: 'keep, because this scope did not create it',
  stack: 'cannot be destroyed without its source',
  manual: 'cannot be undone without a user to confirm it',
  forget: 'forget',
} as const;

function fateOf(entry: Entry): keyof typeof fates {
  if (entry.createdBy === 'adopted') return 'keep';
  const { removal } = describeEntry(entry);
  return removal === 'program' ? 'stack' : removal === 'person' ? 'manual' : 'delete';
}

export async function retireResult(
  store: Store,
  { repository, runs }: Retirement,
  input: RetireInput,
): Promise<CommandResult> {
  const actionOf = (entry: Entry): keyof typeof fates => (input.forget ? 'forget' : fateOf(entry));
  const reports = await Promise.all(runs.map((run) => loadRunReport(store, run)));
  const remaining = (await occupiedScopes(store.table, repository.id)).flatMap(
    ({ address: { plan, environment, scope }, lines }) =>
      lines.flatMap(({ line, entries }) =>
        entries.map((entry) => ({ plan, environment, scope, line, label: entry.label, action: actionOf(entry) })),
      ),
  );
  const rows = [
    ...Map.groupBy(remaining, ({ plan, environment, scope }) => `Plan ${plan} in ${environment}, scope ${scope}:`),
  ].flatMap(([heading, resources]) => [
    plain(heading),
    ...resources.map(({ line, label, action }) => `  ${plain(line)}  ${plain(label)}: ${fates[action]}`),
    '',
  ]);
  const failed = reports.find((report) => exitOfReport(report) !== 0);
  const summary = `Repository ${repository.owner}/${repository.name} (id ${repository.id}) has ${count(remaining.length, 'resource')} left.`;
  const advice = remaining.length === 0 ? [] : nextSteps(repository.id, remaining, input);
  const sentences = advice.map((part) => say(readerOf(input), part));
  return {
    exit: failed ? exitOfReport(failed) : 0,
    ...(failed && { problem: withAdvice(problemOfReport(failed, input), ...(advice.length > 0 ? advice : [summary])) }),
    document: { repository, receipts: reports, resources: remaining },
    text: (screen) =>
      wrapLines([...reports.flatMap(runRows), ...rows, summary, ...sentences, ''].join('\n'), screen.columns),
  };
}

/** Leaves out the report's hints, because their commands need the repository. */
function runRows({ run, plan, environment, scope, status, problem, lines, kept }: RunReport): string[] {
  const problems = lines.flatMap(({ id, problem: own }) => (own ? [`${id}: ${own.message}`] : []));
  const details = [
    ...(problems.length === 0 && problem ? [problem.message] : problems),
    ...kept.map((label) => `Kept ${label}`),
  ];
  const title = `Run ${run.slice(0, 12)} of plan ${plan.name} in ${environment}, scope ${scope}: ${status}`;
  return [plain(title), ...details.map((text) => `  ${plain(text)}`), ''];
}

function nextSteps(
  id: string,
  remaining: readonly { readonly action: keyof typeof fates }[],
  { forget, yes }: RetireInput,
): Advice {
  const step = { verb: 'retire', name: id } as const;
  const warning =
    'GitHub does not tell a deleted repository from one where the App is not installed. Make sure that it is no longer in use.';
  const caveats = yes ? [] : [warning, 'No approval is requested, and freezes are lifted.'];
  if (forget)
    return [
      ...caveats,
      { ...step, flags: { forget, yes: true }, to: 'stop managing them and leave them at the provider' },
    ];
  const isStuck = remaining.some(({ action }) => action === 'stack' || action === 'manual');
  return adviceFrom(
    ...caveats,
    { ...step, flags: { yes: true }, to: 'destroy them' },
    isStuck && 'Remove stacks and what commands made, and undo manual steps, by hand. What they depend on is kept too.',
    { ...step, flags: { forget: true }, to: 'forget what is left instead' },
  );
}
