/** A later `init`: adds the migrations and the app's lines that it lacks to an existing plan and policy. Calls no provider. */

import { join, relative, resolve } from 'node:path';
import { anyReader } from '../../../shared/advice/reader.ts';
import { problemSentences, say } from '../../../shared/advice/sentences.ts';
import { type Problem, usageError } from '../../../shared/errors/error.ts';
import { createFile, replaceFile, writing } from '../../../shared/platform/write-file.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import type { CommandResult, Screen } from '../../queries/result.ts';
import { policyInWorkingTree } from '../checkout/project/listed-plans.ts';
import { type PlanFile, readPlanBytes } from '../checkout/project/plan-file.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { addApp } from './add-app.ts';
import { offerMigrations } from './add-migrations.ts';
import { addProduction } from './add-production.ts';
import { withCurrentComments } from './closing-comment.ts';
import { type Draft, draftOf, type PolicyDraft, withNotes } from './draft.ts';
import type { Answers } from './model/doubts.ts';
import { chooseParts, offerText } from './production-parts.ts';
import type { Asking } from './questions.ts';

/** The result of changing the files, or what to say about the lines that were not added. */
type Offer = { readonly result: CommandResult } | { readonly warnings: readonly Problem[] };

/** The policy file that `init` writes, from the working directory. */
export interface PolicyWrite {
  readonly path: string;
  readonly text: string;
  readonly isNew: boolean;
}

const incomplete = (message: string): Problem => ({ code: 'INIT_INCOMPLETE', message });

/** @throws LockkeeperError USAGE, POLICY_INVALID */
export async function extendFiles(
  flags: Answers & { readonly dryRun?: boolean },
  file: PlanFile,
  asking: Asking,
): Promise<Offer> {
  const { cwd, prompt } = asking;
  const { draft: migrated, offer } = await offerMigrations(flags, draftOf(file), asking);
  const withApp = await addApp(flags, migrated ?? draftOf(file), asking);
  const extended = withApp ?? migrated;
  const start = extended ?? draftOf(file);
  const parts = await chooseParts(start.plan, flags.production, prompt);
  const unasked = prompt || flags.production ? undefined : offerText(start.plan, file.path);
  const offers = [
    ...(offer ? [offer] : []),
    ...(unasked ? [{ ...incomplete('No line migrates production.'), hint: unasked }] : []),
  ];
  if (!extended && parts.length === 0) return { warnings: offers };
  const added = withNotes(addProduction(cwd, start, parts), ...offers.map((one) => problemSentences(one, anyReader)));
  const hasNewApp = withApp !== undefined && withApp.lines.length > (migrated?.lines.length ?? 0);
  const draft = added.bytes === file.bytes ? added : withCurrentComments(added, hasNewApp);
  const policy = policyWriteOf(cwd, draft);
  if (!flags.dryRun) {
    // The policy comes first: once the plan has the lines, a repeated `init` would not write it.
    if (policy) writePolicy(cwd, policy);
    if (draft.bytes !== file.bytes) replacePlan(cwd, file, draft.bytes);
  }
  return { result: resultOf({ draft, policy, dryRun: flags.dryRun === true, isForProduction: parts.length > 0 }) };
}

export function policyWriteOf(cwd: string, { policy: text }: PolicyDraft): PolicyWrite | undefined {
  const root = repositoryRoot(cwd);
  const path = relative(cwd, join(root, policyPath));
  return text === undefined ? undefined : { path, text, isNew: policyInWorkingTree(root) === undefined };
}

export function writePolicy(cwd: string, { path, text, isNew }: PolicyWrite): void {
  writing(path, () => (isNew ? createFile : replaceFile)(resolve(cwd, path), text));
}

/** Replaces the file atomically, unless it was edited since it was read. */
export function replacePlan(cwd: string, { path, bytes }: PlanFile, after: Buffer): void {
  if (!readPlanBytes(cwd, path).equals(bytes))
    throw usageError(`${path} changed during planning.`, 'Nothing was written. Run the command again.');
  writing(path, () => replaceFile(resolve(cwd, path), after));
}

interface Extension {
  readonly draft: Draft;
  readonly policy: PolicyWrite | undefined;
  readonly dryRun: boolean;
  readonly isForProduction: boolean;
}

function resultOf(extension: Extension): CommandResult {
  const { draft, policy, dryRun } = extension;
  return {
    exit: 0,
    document: {
      created: false,
      path: draft.path,
      detected: null,
      added: draft.lines.map(({ id, adapter, op }) => ({ id, adapter, op, keys: [] })),
      ...(draft.edits.length > 0 && { edits: draft.edits }),
      warnings: draft.notes.map(incomplete),
      ...(policy && { policy: policy.path }),
      ...(dryRun && {
        dryRun,
        text: draft.added,
        planText: String(draft.bytes),
        ...(policy && { policyText: policy.text }),
      }),
    },
    text: (screen) => `${rowsOf(extension, screen).join('\n')}\n`,
  };
}

export const editRows = (edits: readonly string[], dryRun: boolean, { paint, columns }: Screen): string[] =>
  edits.map((edit) =>
    wrapLines(`${dryRun ? 'Would set' : `${paint('done', '+')} Set`} ${plain(edit, edit.length)}.`, columns),
  );

function rowsOf({ draft, policy, dryRun, isForProduction }: Extension, screen: Screen): string[] {
  const { paint, columns } = screen;
  const { path, lines, added, edits, notes } = draft;
  const open = notes.map((note) => wrapLines(`${paint('open', '?')} ${plain(note, note.length)}`, columns));
  if (lines.length + edits.length === 0 && !policy)
    return [
      ...open,
      `${paint('done', '=')} ${isForProduction ? 'Nothing' : 'No migration'} to add. ${path} is unchanged.`,
    ];
  const plus = paint('done', '+');
  const [plan, created] = dryRun
    ? [`Would add to ${path}:\n\n${added.replaceAll('\r', '')}`, `Would create ${policy?.path}:\n\n${policy?.text}`]
    : [
        `${plus} Added ${lines.map(({ id }) => id).join(', ')} to ${path}.`,
        `${plus} Created ${policy?.path}. Commit it to the default branch.`,
      ];
  const next = isForProduction
    ? ({ verb: 'validate', when: 'Next', note: 'Then merge the changes into the default branch.' } as const)
    : ({ verb: 'simulate', when: 'Next', to: 'try the plan' } as const);
  return [
    ...(lines.length > 0 ? [plan] : []),
    ...(policy?.isNew ? [created] : []),
    ...editRows(edits, dryRun, screen),
    ...open,
    say({ ...anyReader, plan: path }, next),
  ];
}
