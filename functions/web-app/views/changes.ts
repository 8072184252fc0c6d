/** A plan's changes, with the values that the user may see inside each. */

import { problemOf } from '../../../shared/errors/error.ts';
import { type DiffRow, readDiff } from '../../../shared/iac/diff/read-diff.ts';
import { resourceOf } from '../../../shared/model/approval/differences.ts';
import { actionsOf, type Effect, isWrite } from '../../../shared/model/approval/effect.ts';
import type { ApprovedDifference } from '../../../shared/model/approval/review.ts';
import type { EncryptedObjectRef } from '../../../shared/model/iac/tool-work.ts';
import type { NewMigrations } from '../../../shared/model/ledger/migration-record.ts';
import type { ShownChange } from '../../../shared/model/op/resource.ts';
import { effectStyle, inPlanOrder, pathText } from '../../../shared/render/terminal/plan-text.ts';
import { type ChangeType, changeTypes } from '../../../shared/render/text/planned-changes.ts';
import { isToolLine, onlyHandsOver } from '../../../shared/render/text/values-hint.ts';
import { fileUrl } from '../../../shared/render/view/schema-sections.ts';
import { findPlan, type PlanWithRequests } from '../../../shared/store/approvals/find-plan.ts';
import { readNewMigrations, readPlanDiff } from '../../../shared/store/runs/lines/plan-diffs.ts';
import { readRunLines } from '../../../shared/store/runs/run-store.ts';
import { inBatches } from '../../../shared/table/write.ts';
import type { State } from '../../queries/reader.ts';
import { readEncrypted } from '../../queries/tool-text.ts';
import { groupChanges, isMasked, placeholders, valuesOf } from '../model/change-groups.ts';
import type { ChangeGroup, ChangesView, ChangeView, FieldView, MigrationsView } from '../model/views.ts';
import { changeTone, fieldViews, typeOf } from './display.ts';
import { linkTo, type Page } from './page.ts';
import { withNamedValues } from './subjects.ts';

type PlanLine = PlanWithRequests['document']['lines'][number];

interface Listed {
  readonly change: ChangeView;
  /** For a stack's resource: what the complete diff calls it. */
  readonly address: string | undefined;
}

const isCommand = ({ adapter }: PlanLine): boolean => adapter === 'command';

/** A command can delete data, so it comes straight after the changes that do. */
const readingOrder: readonly ChangeType[] = [...new Set<ChangeType>(['delete', 'replace', 'run', ...changeTypes])];

/** Lists the effects that the digest covers. The report only supplies their labels and public values. */
function listChanges(plan: PlanWithRequests): Listed[] {
  const reported = new Map(plan.shown?.lines.map((line) => [line.id, line]));
  const changes = inPlanOrder(plan).flatMap((line) => {
    const shown = new Map(reported.get(line.id)?.changes.map((change) => [change.key, change]));
    const writes = line.effects.filter(isWrite);
    const head = isToolLine(line) ? writes.find(({ action }) => action === 'run') : undefined;
    // Running a stack's tool is listed only while its resources are not known yet.
    const listed =
      head && writes.length > 1 && !shown.has(resourceOf(head)) ? writes.filter((one) => one !== head) : writes;
    return listed.map((effect) => {
      const [key, change] = [resourceOf(effect), shown.get(resourceOf(effect))];
      // An import or move can also replace its resource.
      const loses = change?.resets || (effect.action !== 'delete' && actionsOf(effect).includes('delete'));
      const type = loses ? 'replace' : (effect.action as ChangeType);
      // The label of a moved resource already has its old address.
      const steps = effect.does?.map((step) => (change && step.startsWith('move from ') ? 'move' : step));
      const word = change?.resets ? 'reset' : (steps?.join(', then ') ?? effectStyle(effect).word);
      const label = change?.label ?? reported.get(line.id)?.manual?.title ?? key;
      const takesReported = change && (isToolLine(line) || isCommand(line));
      const instructions = reported.get(line.id)?.manual?.instructions;
      const fields =
        instructions !== undefined
          ? [{ path: 'instructions', before: '', after: instructions, isUnchanged: true }]
          : takesReported
            ? fieldViews(change.fields, isCommand(line))
            : fieldsOf(effect, change);
      return {
        rank: readingOrder.indexOf(type),
        address: head && key.slice(resourceOf(head).length + 1),
        change: {
          line: line.id,
          label,
          type: typeOf(line, label),
          badge: { text: word, tone: changeTone(type) },
          fields,
        },
      };
    });
  });
  return changes.sort((a, b) => a.rank - b.rank);
}

const fieldsOf = ({ paths }: Effect, change: ShownChange | undefined): FieldView[] =>
  paths.flatMap((effect) => {
    const field = change?.fields.find(({ path }) => path === effect.path);
    return field
      ? fieldViews([field], false)
      : { path: effect.path, before: placeholders.hidden, after: `(${pathText(effect, undefined)})` };
  });

/** Most destructive first, with only the values that every reader may see. */
export const changesOf = (plan: PlanWithRequests): ChangeView[] => listChanges(plan).map(({ change }) => change);

/** The plan without the changes that were approved in another one. */
export function onlyDiffering(plan: PlanWithRequests, from: ApprovedDifference): PlanWithRequests {
  const lines = plan.document.lines.flatMap((line) => {
    const differing = from.lines.find(({ id }) => id === line.id);
    const keeps = (effect: Effect): boolean =>
      (isToolLine(line) && effect.action === 'run') || (differing?.resources?.includes(resourceOf(effect)) ?? true);
    return differing ? [{ ...line, effects: line.effects.filter(keeps) }] : [];
  });
  return { ...plan, document: { ...plan.document, lines } };
}

/** The new migrations of each line that runs some. */
export async function migrationsOf(
  { store }: State,
  { digest, document }: PlanWithRequests,
): Promise<ReadonlyMap<string, NewMigrations>> {
  const running = document.lines.filter((line) => isCommand(line) && line.effects.some(isWrite));
  const found = await inBatches(running, async ({ id }) => {
    const migrations = await readNewMigrations(store.table, digest, id);
    return migrations ? [[id, migrations] as const] : [];
  });
  return new Map(found.flat());
}

export interface ChangesQuery {
  readonly digest: string;
  /** Leaves out what was approved in another plan. */
  readonly isDifference: boolean;
  /** Why the user may not read the complete diff. They then learn only whether the hidden values of a row differ. */
  readonly refusal: string | undefined;
}

/** @throws LockkeeperError as {@link findPlan} does. */
export async function changesView(
  state: State & Pick<Page, 'project'>,
  { digest, isDifference, refusal }: ChangesQuery,
): Promise<ChangesView> {
  const whole = await findPlan(state.store, state.repository.id, digest);
  const difference = isDifference ? whole.shown?.approvalRequest?.difference : undefined;
  const plan = difference ? onlyDiffering(whole, difference) : whole;
  const listed = listChanges(plan);
  const { read, gaps } = protectedReader(state);
  const hasDiffs = !(plan.shown && onlyHandsOver(plan.shown));
  const stacks = new Set(listed.flatMap(({ change, address }) => (address && hasDiffs ? change.line : [])));
  const diffs = new Map(
    await inBatches([...stacks], async (line) => {
      const text = await read(await readPlanDiff(state.store.table, plan.digest, line));
      return [line, readDiff(text ?? '')] as const;
    }),
  );
  const complete = listed.map(({ change, address = '' }) => {
    const rows = diffs.get(change.line)?.get(address);
    return rows && { ...change, fields: valueFields(rows) };
  });
  const shown = listed.map(({ change }, at) => (refusal === undefined && complete[at]) || change);
  const groups = groupChanges(await withNamedValues(state, shown));
  const migrations = await migrationsOf(state, plan);
  const withFiles = await inBatches(
    refusal === undefined ? groups : withHiddenValues(groups, complete),
    async (group) => {
      const added = group.badge.text === 'run' ? migrations.get(group.line) : undefined;
      if (!added) return group;
      const texts = refusal === undefined ? await read(added.texts) : undefined;
      return withMigrations(group, added, texts === undefined ? [] : JSON.parse(texts), {
        filesUrl: linkTo(state, 'files', plan.document.commit),
        unrehearsed: plan.shown?.lines.find(({ id }) => id === group.line)?.forecast?.unrehearsed?.paths ?? [],
      });
    },
  );
  const withheld = stacks.size + migrations.size > 0 ? (refusal ?? gaps[0]) : undefined;
  return { groups: await withOrder(state, plan, withFiles), withheld };
}

/** The list puts the risks first, so it does not show in which order they happen. */
async function withOrder(
  { store }: State,
  { approvalRequests }: PlanWithRequests,
  groups: readonly ChangeGroup[],
): Promise<readonly ChangeGroup[]> {
  const [changing, run] = [new Set(groups.map(({ line }) => line)), approvalRequests.at(-1)?.run];
  if (changing.size < 2 || run === undefined) return groups;
  const lines = await readRunLines(store.table, run);
  const needs = new Map(lines.map(({ spec }) => [spec.id, spec.needs.filter((id) => changing.has(id))]));
  return groups.map((group) => ({ ...group, after: needs.get(group.line) }));
}

interface ProtectedReader {
  read(reference: EncryptedObjectRef | undefined): Promise<string | undefined>;
  readonly gaps: readonly string[];
}

/** A value that cannot be read must not hide the changes, so each failure is only noted in `gaps`. */
function protectedReader({ store }: State): ProtectedReader {
  const gaps: string[] = [];
  async function read(reference: EncryptedObjectRef | undefined): Promise<string | undefined> {
    try {
      const text = (await readEncrypted(store, reference))?.toString('utf8');
      if (text === undefined)
        gaps.push('Some values are not shown: the plan is older than 90 days, or was made by an earlier version.');
      return text;
    } catch (error) {
      gaps.push(`Some values cannot be read (${problemOf(error).code}). They need the same permission as tool output.`);
      return undefined;
    }
  }
  return { read, gaps };
}

/** A change's label already identifies its resource, so of the unchanged rows only those inside a list stay. */
const valueFields = (rows: readonly DiffRow[]): FieldView[] =>
  rows
    .filter(({ path, isUnchanged }) => !isUnchanged || (path !== 'id' && path !== 'name'))
    .map(({ before = placeholders.none, after = placeholders.none, ...row }) => ({ ...row, before, after }));

/** Says of each row whether what it hides is the same for all of its members. */
function withHiddenValues(
  groups: readonly ChangeGroup[],
  complete: readonly (ChangeView | undefined)[],
): ChangeGroup[] {
  const values = new Map(complete.map((change) => [JSON.stringify([change?.line, change?.label]), change?.fields]));
  return groups.map((group) => {
    if (group.members.length === 1 || group.type === undefined) return group;
    const shown = new Set(
      [...group.fields, ...(group.members[0]?.fields ?? [])].filter((one) => !isMasked(one)).map(({ path }) => path),
    );
    const hidden = group.members.map(({ label }) =>
      values.get(JSON.stringify([group.line, label]))?.filter(({ path }) => !shown.has(path)),
    );
    const known = hidden.filter((fields) => fields !== undefined);
    if (new Set(known.map(valuesOf)).size > 1) return { ...group, hidden: 'differ' };
    return { ...group, hidden: known.length < hidden.length || known[0]?.some(isMasked) ? 'may differ' : undefined };
  });
}

/** @param texts by file. Null for one that is not text. */
function withMigrations(
  group: ChangeGroup,
  { files, omitted }: NewMigrations,
  texts: readonly (string | null)[],
  { filesUrl, unrehearsed }: { readonly filesUrl: string | undefined; readonly unrehearsed: readonly string[] },
): ChangeGroup {
  const migrations: MigrationsView = {
    files: files.map(({ path, isEdited }, at) => ({
      path,
      url: filesUrl && fileUrl(filesUrl, path),
      remark: `${isEdited ? 'edited after it ran' : 'new migration'}${unrehearsed.includes(path) ? ', not rehearsed' : ''}${texts[at] === null ? ', not UTF-8 or UTF-16 text' : ''}`,
      text: texts[at] ?? undefined,
    })),
    omitted,
  };
  const fields = group.fields.filter(({ path, remark }) => !remark || !files.some((file) => file.path === path));
  return { ...group, fields, migrations };
}
