/** Gathers what decides a rebuild: the parent's files, the kind of scope, and the database's other users. */

import { together } from '../../../async/together.ts';
import { rebuildStep, recreateStep } from '../../../engine/inspect/values/recreate-advice.ts';
import { overtakenWarning } from '../../../engine/migrations/checks/order.ts';
import { findConflicts } from '../../../engine/migrations/history/conflicts.ts';
import { pairMigrations } from '../../../engine/migrations/history/pairs.ts';
import type { ParentHistory } from '../../../engine/migrations/history/parent-changes.ts';
import { judgeHistory, type Situation } from '../../../engine/migrations/judge/judge.ts';
import type { Judgement } from '../../../engine/migrations/judge/verdict.ts';
import { type Findings, wordJudgement } from '../../../engine/migrations/judge/wording.ts';
import { isTimed, type Migration } from '../../../engine/migrations/model/migration.ts';
import type { RecordedMigration } from '../../../engine/migrations/model/record.ts';
import type { Problem } from '../../../errors/error.ts';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import { stepScope } from '../../../model/run/advice/run-steps.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import { type Run, reconciles, runScope } from '../../../model/run/run.ts';
import { outputsIn } from '../../../plan/references.ts';
import { mainScope } from '../../../plan/scope.ts';
import { isProtected } from '../../../policy/policy.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { isOverrideActive, listAcceptances } from '../../../store/overrides/override.ts';
import type { LoadedPlan } from '../../plan/load-plan.ts';
import { type LinesById, soleDatabase, upstreamOf } from './command-databases.ts';
import { type MigratingLine, readParentHistory } from './earlier-migrations.ts';

export interface Context {
  readonly ports: Ports;
  readonly run: Run;
  readonly loaded: LoadedPlan;
  readonly plan: LinesById;
  readonly tree: SourceTree;
  readonly commits: MigratingLine['commits'];
  readonly ledger: readonly LedgerLine[];
  readonly predecessor: string | undefined;
}

interface JudgedLine {
  readonly findings: Findings;
  /** Why the database should be rebuilt. */
  readonly causes: Judgement['rebuild'];
  readonly database: string | undefined;
  readonly parent: ParentHistory | undefined;
  /** The parent, even if its files say nothing new about the present database. */
  readonly copySource: ParentHistory | undefined;
  /** Shown even if the line is unchanged. */
  readonly warning: Problem | undefined;
}

/** Whether the parent's files say nothing new about the line's present database. */
function isSettled(current: readonly Migration[], ran: readonly RecordedMigration[]): boolean {
  const known = pairMigrations(current, ran);
  // Any run may get a new database, as after an expiry, where a newer migration of the parent would hide this one.
  const mayBeSkipped = current.some((file) => isTimed(file) && !known.get(file)?.isInherited);
  const mayRepeatVersion = [...known].some(([now, before]) => !now.caveat && before.caveat === 'unclear');
  if (mayBeSkipped || mayRepeatVersion) return false;
  return ran.length > 0 && known.size === current.length && findConflicts(current, ran).length === 0;
}

export async function judgeLine(
  context: Context,
  spec: LineSpec,
  line: MigratingLine & Pick<Situation, 'commands' | 'tools' | 'ran' | 'copied'>,
): Promise<JudgedLine> {
  const { ports, run, loaded, plan } = context;
  const { current, ran } = line;
  const database = soleDatabase(ports, plan, spec);
  const lasting = whyNoPreview(context);
  const startsAfresh = run.request.options.recreate !== undefined || database?.params['reset_on'] !== undefined;
  // Any run may get a new copy, as after an expiry or a reset at the provider.
  const copySource = lasting === undefined ? await readParentHistory(line, database?.params['parent']) : undefined;
  const parent = isSettled(current, ran) && !startsAfresh ? undefined : copySource;
  const unread = parent ? undefined : 'the files of the parent branch cannot be read';
  const obstacle = lasting ?? (database ? unread : '`env` does not lead to exactly one database branch of this plan');
  const stranded = database ? strandedBy(context, database.id) : [];
  const accepted = database && obstacle === undefined ? await acceptedUsersOf(context, database.id) : [];
  const entries = context.ledger.find((item) => item.line === database?.id)?.entries ?? [];
  const ownDatabase = entries.some(({ createdBy }) => createdBy === 'lockkeeper') ? database?.id : undefined;
  const rules = {
    obstacle,
    isProtected: isProtected(loaded.policy, run.environment),
    isAccepted: run.request.options.recreate?.includes(spec.id) === true,
  };
  const judge = (against: ParentHistory | undefined): Judgement =>
    judgeHistory({ ...line, ...rules, stranded, accepted, parent: against });
  const judgement = judge(parent);
  const onCopy = parent === copySource ? [] : judge(copySource).onNewDatabase;
  const findings = wordJudgement(onCopy.length > 0 ? { ...judgement, onNewDatabase: onCopy } : judgement, {
    ...rules,
    commands: line.commands,
    line: spec.id,
    scope: stepScope(run),
    hasHistory: ran.length > 0,
    ownDatabase,
    recreatable: lasting && ownDatabase,
    recreate: (lines) => recreateStep(lines, run),
    rebuild: (lines) => rebuildStep(lines, run),
  });
  const isEdited = findConflicts(current, ran).length > 0;
  const warning =
    isEdited || run.request.options.recreate
      ? undefined
      : overtakenWarning(spec.id, line.commands, { current, ran, parent: copySource });
  return { findings, causes: judgement.rebuild, warning, parent, copySource, database: database?.id };
}

export function whyNoPreview({ run: { environment, scope, pullRequest }, loaded }: Context): string | undefined {
  if (isProtected(loaded.policy, environment)) return `${environment} is protected`;
  if (scope === mainScope) return 'it belongs to the default branch';
  return pullRequest === undefined && environment !== 'preview' ? `${environment} is not a preview` : undefined;
}

const strandedBy = ({ plan, loaded: { leftOut = [] } }: Context, database: string): string[] =>
  leftOut.filter((line) => upstreamOf(plan, line).has(database)).map(({ id }) => id);

/** The lines with accepted drift that read an output which a rebuild may change. */
async function acceptedUsersOf({ ports, run, plan, predecessor }: Context, database: string): Promise<string[]> {
  const scopes = [runScope(run), predecessor ?? []].flat();
  const acceptances = (await together(scopes.map((scope) => listAcceptances(ports.table, scope)))).flat();
  const accepted = new Set(
    acceptances.filter((acceptance) => isOverrideActive(acceptance, ports)).map(({ line }) => line),
  );
  return [...plan.values()]
    .filter(({ id }) => accepted.has(id) && !reconciles(run, id))
    .filter((user) =>
      upstreamOf(plan, { ...user, needs: outputsIn(user.params).map(({ line }) => line) }).has(database),
    )
    .map(({ id }) => id);
}
