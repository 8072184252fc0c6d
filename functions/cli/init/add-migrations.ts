/** A later `init`: offers the migration lines that an existing plan lacks. Calls no provider. */

import type { StarterDatabase } from '../../../shared/adapters/definition/starter.ts';
import { commandOf } from '../../../shared/advice/command.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { type Problem, withAdvice } from '../../../shared/errors/error.ts';
import type { Plan, PlanLine } from '../../../shared/model/config/plan.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { confirm } from '../output/prompt.ts';
import { type Detected, detect, none } from './detect.ts';
import { type Draft, withLines, withNotes, withStarterPolicy } from './draft.ts';
import { freeId, type MigrationLines, migrationLines } from './migration-lines.ts';
import { isUsable, type Migration, needsPostgres, titleOf } from './migrations/find.ts';
import { valueFor } from './migrations/values.ts';
import { type Answers, doubtText } from './model/doubts.ts';
import { flow, type NewLine } from './model/line-text.ts';
import { folderOf, previewMigrations } from './production-lines.ts';
import { type Asking, askDatabase, askVariable, askVisibility } from './questions.ts';
import { repositoryFiles } from './repository/repository-files.ts';
import { chooseSections, databaseChoices, hostChoices, postgresSections, suggestedDatabase } from './sections.ts';

type NewLines = Omit<MigrationLines, 'doubts'>;

const addStep: Step = { verb: 'init', flags: { 'add-migrations': true }, to: 'add one' };

/** The draft with the lines after `--add-migrations` or a yes, or else what to say about them. @throws LockkeeperError USAGE */
export async function offerMigrations(
  flags: Answers,
  start: Draft,
  asking: Asking,
): Promise<{ readonly draft?: Draft; readonly offer?: Problem }> {
  const { plan } = start;
  const files = repositoryFiles(asking.cwd);
  const first = detect(files, flags);
  const missing = missingMigrations(plan, first.migrations);
  if (!flags.addMigrations) {
    const offered = flags.database === none ? [] : missing.filter(needsPostgres);
    if (offered.length === 0) return {};
    const lack = `No line migrates previews with ${offered.map(titleOf).join(', ')}.`;
    if (!asking.prompt) return { offer: withAdvice<Problem>({ code: 'INIT_INCOMPLETE', message: lack }, addStep) };
    if (!(await confirm(asking.prompt, `${plain(lack, lack.length)} Add one?`))) return {};
  }
  let answers = await askVariable(flags, missing, asking);
  const detected = answers === flags ? first : detect(files, answers);
  if (missing.length > 0 && databasesIn(plan).length === 0)
    answers = await askDatabase(answers, suggestedDatabase(detected), asking);
  const { lines, notes } = linesToAdd(plan, detected, answers);
  if (lines.length === 0) return { draft: withNotes(start, ...notes) };
  const { visibility } = await askVisibility(answers, asking);
  const comment = `Migrates the preview's database. Added by \`${commandOf({ verb: 'init' })}\`.`;
  const draft = withNotes(withLines(asking.cwd, start, lines, comment), ...notes);
  return { draft: withStarterPolicy(asking.cwd, draft, visibility) };
}

export const previewLinesOf = ({ lines }: Plan): PlanLine[] =>
  lines.filter(({ environments }) => environments?.includes('preview') ?? true);

/** The migrations that no preview line seems to run. A line in another folder counts, unless that has its own tool. */
function missingMigrations(plan: Plan, migrations: readonly Migration[]): Migration[] {
  const paths = previewMigrations(plan).map(folderOf);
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

function linesToAdd(plan: Plan, detected: Detected, answers: Answers): NewLines {
  const missing = missingMigrations(plan, detected.migrations);
  const existing = databasesIn(plan);
  const created = existing.length === 0 && missing.some(isUsable) ? newDatabase(plan, detected, answers) : undefined;
  const databases = created ? [created.database] : existing;
  const { lines, notes, doubts } = migrationLines(
    missing,
    databases,
    plan.lines.map(({ id }) => id),
  );
  const [first, second] = lines.length > 0 ? databases : [];
  return {
    lines: [...(created?.lines ?? []), ...lines],
    notes: [
      ...(created?.notes ?? []),
      ...doubts.map(doubtText),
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
): (NewLines & { readonly database: StarterDatabase }) | undefined {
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

/** The previews' existing lines are never edited, so this says what those of the app need. */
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
  const ids = added.map((line) => line.id).join(', ');
  const deploys = previewLinesOf(plan)
    .filter((line) => line.releasesCode || line.recipe?.name === 'render.deploy')
    .map(
      ({ id }) =>
        `If the app of line ${id} uses this database, add ${ids} to its \`depends_on\`, and set \`${flow(Object.fromEntries(wanted))}\` at its host.`,
    );
  const settings = previewLinesOf(plan)
    .filter(({ adapter, op }) => op === 'env' && hostChoices.some(({ id }) => id === adapter))
    .map(({ id, params }) => {
      const lacking = wanted.filter(([name]) => !Object.hasOwn(Object(params['values']), name));
      const values = lacking.length > 0 ? `, and \`${flow(Object.fromEntries(lacking))}\` to its \`values\`` : '';
      return `If the app of line ${id} uses this database, add ${ids} to its \`depends_on\`${values}.`;
    });
  return [...settings, ...deploys];
}
