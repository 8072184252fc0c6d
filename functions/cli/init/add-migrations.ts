/** A later `init`: offers the migration lines that an existing plan lacks. Calls no provider. */

import { join, posix, relative, resolve } from 'node:path';
import type { StarterDatabase } from '../../../shared/adapters/definition/starter.ts';
import { registry } from '../../../shared/adapters/registry.ts';
import { commandOf } from '../../../shared/advice/command.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { type Problem, usageError, withAdvice } from '../../../shared/errors/error.ts';
import type { Plan, PlanLine } from '../../../shared/model/config/plan.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { createFile, replaceFile, writing } from '../../../shared/platform/write-file.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import type { CommandResult } from '../../queries/result.ts';
import { type PlanFile, readPlanBytes } from '../checkout/project/plan-file.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { mergedRecipes } from '../checkout/project/recipe-files.ts';
import { confirm } from '../output/prompt.ts';
import { type Answers, type Detected, detect, none } from './detect.ts';
import { appendLines } from './insert.ts';
import { flow, flowText, type NewLine } from './line-text.ts';
import { freeId, type MigrationLines, migrationLines } from './migration-lines.ts';
import { isUsable, type Migration, needsPostgres, titleOf } from './migrations/find.ts';
import { valueFor } from './migrations/values.ts';
import { type Asking, askDatabase, askVariable, askVisibility } from './questions.ts';
import { repositoryFiles } from './repository/repository-files.ts';
import { chooseSections, databaseChoices, hostChoices, postgresSections, suggestedDatabase } from './sections.ts';
import { starterPolicy } from './starter-policy.ts';

/** The result of adding lines, or what to say about those that were not added. */
type Offer = { readonly result: CommandResult } | { readonly warnings: readonly Problem[] };

const incomplete = (message: string): Problem => ({ code: 'INIT_INCOMPLETE', message });

const addStep: Step = { verb: 'init', flags: { 'add-migrations': true }, to: 'add one' };

/** Adds the lines after `--add-migrations` or a yes. @throws LockkeeperError USAGE */
export async function offerMigrations(
  flags: Answers & { readonly dryRun?: boolean },
  file: PlanFile,
  asking: Asking,
): Promise<Offer> {
  const files = repositoryFiles(asking.cwd);
  const first = detect(files, flags);
  const missing = missingMigrations(file.plan, first.migrations);
  if (!flags.addMigrations) {
    const offered = flags.database === none ? [] : missing.filter(needsPostgres);
    if (offered.length === 0) return { warnings: [] };
    const lack = `No line migrates previews with ${offered.map(titleOf).join(', ')}.`;
    if (!asking.prompt) return { warnings: [withAdvice(incomplete(lack), addStep)] };
    if (!(await confirm(asking.prompt, `${plain(lack, lack.length)} Add one?`))) return { warnings: [] };
  }
  let answers = await askVariable(flags, missing, asking);
  const detected = answers === flags ? first : detect(files, answers);
  if (missing.length > 0 && databasesIn(file.plan).length === 0)
    answers = await askDatabase(answers, suggestedDatabase(detected), asking);
  const added = linesToAdd(file.plan, detected, answers);
  if (added.lines.length === 0) return { result: resultOf(file.path, added, flags.dryRun) };
  const { visibility } = await askVisibility(answers, asking);
  return { result: write(asking.cwd, file, added, visibility, flags.dryRun) };
}

const previewLinesOf = ({ lines }: Plan): PlanLine[] =>
  lines.filter(({ environments }) => environments?.includes('preview') ?? true);

/** The migrations that no preview line seems to run. A line in another folder counts, unless that has its own tool. */
function missingMigrations(plan: Plan, migrations: readonly Migration[]): Migration[] {
  const paths = previewLinesOf(plan)
    .filter(({ adapter }) => adapter === 'command')
    .filter(
      ({ id, params }) =>
        'migrations' in params ||
        /migrat|alembic|goose|drizzle-kit|\bdb\W(push|upgrade|prepare)/.test(`${id} ${params['run']}`),
    )
    .map(({ params }) => posix.join(String(params['path'] ?? '.'), '.'));
  if (paths.some((path) => !migrations.some(({ folder }) => folder.path === path))) return [];
  return migrations.filter(({ folder }) => !paths.includes(folder.path));
}

/** The lines that give a preview a PostgreSQL database. */
const databasesIn = (plan: Plan): StarterDatabase[] =>
  previewLinesOf(plan).flatMap(({ id, adapter, op }) =>
    databaseChoices.flatMap(({ database }) =>
      database?.op.adapter === adapter && database.op.name === op ? { ...database, line: id } : [],
    ),
  );

function linesToAdd(plan: Plan, detected: Detected, answers: Answers): MigrationLines {
  const missing = missingMigrations(plan, detected.migrations);
  const existing = databasesIn(plan);
  const created = existing.length === 0 && missing.some(isUsable) ? newDatabase(plan, detected, answers) : undefined;
  const databases = created ? [created.database] : existing;
  const { lines, notes } = migrationLines(
    missing,
    databases,
    plan.lines.map(({ id }) => id),
  );
  const [first, second] = lines.length > 0 ? databases : [];
  return {
    lines: [...(created?.lines ?? []), ...lines],
    notes: [
      ...(created?.notes ?? []),
      ...notes,
      ...(second ? ['The plan has several databases. Check that each new line migrates the right one.'] : []),
      ...(first ? appNotes(plan, missing.filter(isUsable), lines, first) : []),
    ],
  };
}

/** Settings that the plan lacks go on the line, so that no existing part of the file changes. */
function newDatabase(
  plan: Plan,
  detected: Detected,
  answers: Answers,
): (MigrationLines & { readonly database: StarterDatabase }) | undefined {
  const { database: chosen = databaseChoices.find(({ id }) => id in plan.providers)?.id } = answers;
  const [section] = postgresSections(chooseSections(detected, chosen ? { database: chosen } : {}));
  if (!section?.database || chosen === none) return undefined;
  const id = freeId(
    section.database.line,
    plan.lines.map((line) => line.id),
  );
  const settings = section.settings
    .filter(({ key, optional }) => !optional && plan.providers[section.id]?.[key] === undefined)
    .map((setting) => ({ ...setting, value: detected.ids.get(`${section.id}.${setting.key}`) }));
  const provider = Object.fromEntries(
    settings.map(({ key, value }) => [key, value ?? `fill-in-the-${section.id}-${key}`]),
  );
  return {
    database: { ...section.database, line: id },
    lines: [
      {
        id,
        adapter: section.id,
        op: section.database.op.name,
        environments: ['preview'],
        params: settings.length > 0 ? { provider } : {},
      },
    ],
    notes: settings.flatMap(({ key, value, hint }) => (value ? [] : `Fill in changes.${id}.provider.${key}. ${hint}`)),
  };
}

/** Existing lines are never edited, so this says what those of the app need. */
function appNotes(
  plan: Plan,
  migrations: readonly Migration[],
  added: readonly NewLine[],
  database: StarterDatabase,
): string[] {
  const { wirings = [] } = databaseChoices.find(({ id }) => id === database.op.adapter) ?? {};
  const wanted = migrations
    .flatMap(({ tool }) => Object.entries(tool.variables))
    .map(([name, expected]) => {
      // Unlike a migration, an app may need the pooled URL.
      const from = expected.is === 'url' && wirings.find(([pattern]) => pattern.test(name))?.[1];
      return [name, from ? { from: from.replace(/^[^.]+/, database.line) } : valueFor(expected, database)] as const;
    });
  return previewLinesOf(plan)
    .filter(({ adapter, op }) => op === 'env' && hostChoices.some(({ id }) => id === adapter))
    .map(({ id, params }) => {
      const lacking = wanted.filter(([name]) => !Object.hasOwn(Object(params['values']), name));
      const values = lacking.length > 0 ? `, and \`${flow(Object.fromEntries(lacking))}\` to its \`values\`` : '';
      return `If the app of line ${id} uses this database, add ${added.map((line) => line.id).join(', ')} to its \`depends_on\`${values}.`;
    });
}

function write(
  cwd: string,
  file: PlanFile,
  { lines, notes }: MigrationLines,
  visibility: Answers['visibility'],
  dryRun?: boolean,
): CommandResult {
  const { bytes, added } = extendPlan(
    cwd,
    file,
    lines,
    `Migrates the preview's database. Added by \`${commandOf({ verb: 'init' })}\`.`,
  );
  const root = repositoryRoot(cwd);
  const path = relative(root, resolve(cwd, file.path)).replaceAll('\\', '/');
  const { text, notes: policyNotes } = starterPolicy(root, path, lines, { lines: [], onTerraform: [] }, visibility);
  const policy = text === undefined ? undefined : { path: relative(cwd, join(root, policyPath)), text };
  // The policy comes first: once the plan has the lines, a repeated `init` would not write it.
  if (!dryRun && policy) writing(policy.path, () => createFile(resolve(cwd, policy.path), policy.text));
  if (!dryRun) replacePlan(cwd, file, bytes);
  return resultOf(file.path, { lines, notes: [...notes, ...policyNotes], text: added, policy }, dryRun);
}

interface Written extends MigrationLines {
  readonly text?: string;
  readonly policy?: { readonly path: string; readonly text: string } | undefined;
}

function resultOf(path: string, { lines, notes, text = '', policy }: Written, dryRun?: boolean): CommandResult {
  return {
    exit: 0,
    document: {
      created: false,
      path,
      detected: null,
      added: lines.map(({ id, adapter, op }) => ({ id, adapter, op, keys: [] })),
      warnings: notes.map(incomplete),
      ...(policy && { policy: policy.path }),
      ...(dryRun && { dryRun, text, ...(policy && { policyText: policy.text }) }),
    },
    text: ({ paint, columns }) => {
      const open = notes.map((note) => wrapLines(`${paint('open', '?')} ${plain(note, note.length)}`, columns));
      if (lines.length === 0)
        return [...open, `${paint('done', '=')} No migration to add. ${path} is unchanged.\n`].join('\n');
      const plus = paint('done', '+');
      const files = dryRun
        ? [
            `Would add to ${path}:\n\n${text.replaceAll('\r', '')}`,
            policy && `Would create ${policy.path}:\n\n${policy.text}`,
          ]
        : [
            `${plus} Added ${lines.map(({ id }) => id).join(', ')} to ${path}.`,
            policy && `${plus} Created ${policy.path}. Commit it to the default branch.`,
          ];
      return [
        ...files.filter(Boolean),
        ...open,
        `${say({ ...anyReader, plan: path }, { verb: 'simulate', when: 'Next', to: 'try the plan' })}\n`,
      ].join('\n');
    },
  };
}

/**
 * Appends lines in memory, and checks that the result parses to the original lines followed by the new ones.
 * @param advice the words before those lines in the error's hint.
 * @throws LockkeeperError USAGE
 */
export function extendPlan(
  cwd: string,
  { path, plan, bytes }: PlanFile,
  lines: readonly NewLine[],
  comment: string,
  advice = 'Add these manually',
): ReturnType<typeof appendLines> {
  const extended = appendLines(bytes, lines, comment);
  const { plan: after, problems } = readPlan(extended.bytes, path, registry, mergedRecipes(cwd));
  const wanted = [...plan.lines, ...lines].map(({ id }) => id);
  const same = JSON.stringify(after?.lines.map(({ id }) => id)) === JSON.stringify(wanted);
  if (same && problems.length === 0) return extended;
  const names = lines.map(({ id }) => id).join(', ');
  const message = `Adding the lines ${names} would make ${path} invalid${problems[0] ? `: ${problems[0].message}` : ''}.`;
  throw usageError(message, `Nothing was written. ${advice}: ${lines.map(flowText).join(' ')}`);
}

/** Replaces the file atomically, unless it was edited since it was read. */
export function replacePlan(cwd: string, { path, bytes }: PlanFile, after: Buffer): void {
  if (!readPlanBytes(cwd, path).equals(bytes))
    throw usageError(`${path} changed during planning.`, 'Nothing was written. Run the command again.');
  writing(path, () => replaceFile(resolve(cwd, path), after));
}
