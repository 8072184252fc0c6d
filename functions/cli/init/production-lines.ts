/** Derives production's migration lines from those of the previews, so that both run the same command. Pure. */

import { posix } from 'node:path';
import { isSecret, type Params, type Plan, type PlanLine, type PlanValue } from '../../../shared/model/config/plan.ts';
import { referencesIn } from '../../../shared/plan/references.ts';
import { freeId } from './migration-lines.ts';
import type { NewLine } from './model/line-text.ts';
import { databaseChoices } from './sections.ts';

export const production = 'production';

export const runsIn = ({ environments }: PlanLine, name: string): boolean => environments?.includes(name) ?? true;

const seemsToMigrate = ({ id, adapter, params }: PlanLine): boolean =>
  adapter === 'command' &&
  ('migrations' in params ||
    /migrat|alembic|goose|drizzle-kit|\bdb\W(push|upgrade|prepare)/.test(`${id} ${params['run']}`));

export const folderOf = ({ params }: PlanLine): string => posix.join(String(params['path'] ?? '.'), '.');

const migrationFolders = (line: PlanLine): string[] =>
  [line.params['migrations'] ?? []].flat().map((path) => posix.join(folderOf(line), String(path), '.'));

export const productionMigrations = ({ lines }: Plan): PlanLine[] =>
  lines.filter((line) => runsIn(line, production) && seemsToMigrate(line));

export const previewMigrations = ({ lines }: Plan): PlanLine[] =>
  lines.filter((line) => runsIn(line, 'preview') && seemsToMigrate(line));

/** The line that already runs these migrations in production. One that names no folder counts for its whole `path`. */
const counterpartOf = (plan: Plan, preview: PlanLine): PlanLine | undefined =>
  productionMigrations(plan).find((line) =>
    'migrations' in line.params && 'migrations' in preview.params
      ? migrationFolders(line).some((path) => migrationFolders(preview).includes(path))
      : folderOf(line) === folderOf(preview),
  );

export const withoutCounterpart = (plan: Plan): PlanLine[] =>
  previewMigrations(plan).filter((line) => !counterpartOf(plan, line));

/** A line without `migrations` may push a schema by force, which only a preview can bear. */
export const linesToRepeat = (plan: Plan): PlanLine[] =>
  withoutCounterpart(plan).filter(({ params }) => 'migrations' in params);

/** A secret that the new lines read. */
export interface NewSecret {
  readonly name: string;
  /** What it must hold, if that is more than the variable's name says. */
  readonly form?: string | undefined;
}

export interface ProductionLines {
  readonly lines: readonly NewLine[];
  readonly secrets: readonly NewSecret[];
  /** The previews' other commands that a migration waits for, and production lacks. */
  readonly dropped: readonly string[];
}

export function productionLines(plan: Plan): ProductionLines {
  const previews = linesToRepeat(plan);
  const ids = new Map<string, string>();
  for (const { id } of previews)
    ids.set(id, freeId(`${id}-${production}`, [...plan.lines.map((line) => line.id), ...ids.values()]));
  const counterpartId = (id: string): string | undefined => {
    const line = plan.lines.find((one) => one.id === id) as PlanLine;
    if (runsIn(line, production)) return id;
    return ids.get(id) ?? (seemsToMigrate(line) ? counterpartOf(plan, line)?.id : undefined);
  };
  const secrets = new Map<string, NewSecret>();

  function valueIn(line: PlanLine, variable: string, value: PlanValue): PlanValue {
    const isFixedServer = [line.params['connects_to']].flat().includes(variable) && isLiteral(value);
    if (!isOfPreview(plan, value) && !isFixedServer) return value;
    // As a secret, these digits would be masked in every id and hash.
    if (isPort(plan, value)) return '5432';
    const name = secretName(plan, line, variable, value);
    secrets.set(name, { name, form: formOf(plan, value) });
    return { secret: `env://${name}` };
  }

  const lines = previews.map((line): NewLine => {
    const { destroy: _destroy, target: _target, ...params } = line.params;
    const after = line.dependsOn.flatMap((id) => counterpartId(id) ?? []);
    const variables = variableKeys.flatMap((key) => {
      const entries = variablesOf(line, key).map(([name, value]) => [name, valueIn(line, name, value)]);
      return key in params ? [[key, Object.fromEntries(entries)]] : [];
    });
    return {
      id: ids.get(line.id) as string,
      adapter: line.adapter,
      op: line.op,
      environments: [production],
      params: { ...(after.length > 0 && { depends_on: after }), ...params, ...Object.fromEntries(variables) },
    };
  });
  const dropped = plan.lines
    .filter(({ id, adapter }) => adapter === 'command' && !counterpartId(id))
    .filter(({ id }) => previews.some(({ dependsOn }) => dependsOn.includes(id)));
  return { lines, secrets: [...secrets.values()], dropped: dropped.map(({ id }) => id) };
}

const variableKeys = ['setup_env', 'env'];
const variablesOf = ({ params }: PlanLine, key: string): [string, PlanValue][] =>
  Object.entries((params[key] ?? {}) as Params);

export const isLiteral = (value: PlanValue): boolean => !isSecret(value) && referencesIn({ value }).length === 0;

/** An `env://` secret has its own value in each environment. Any other address leads to the preview's. */
const isOfPreview = ({ lines }: Plan, value: PlanValue): boolean =>
  isSecret(value)
    ? !value.secret.startsWith('env://')
    : referencesIn({ value }).some(({ line }) => lines.some((one) => one.id === line && !runsIn(one, production)));

/** The variable's own name, unless an earlier line gives that variable another database or another form of URL. */
function secretName(plan: Plan, line: PlanLine, variable: string, value: PlanValue): string {
  const [first] = previewMigrations(plan)
    .flatMap((one) => variableKeys.flatMap((key) => variablesOf(one, key)))
    .filter(([name]) => name === variable);
  if (JSON.stringify(first?.[1]) === JSON.stringify(value)) return variable;
  return `${variable}_${line.id
    .replace(/^migrate-/, '')
    .replaceAll('-', '_')
    .toUpperCase()}`;
}

function isPort({ lines }: Plan, value: PlanValue): boolean {
  const [reference] = typeof value === 'string' ? [] : referencesIn({ value });
  const adapter = lines.find(({ id }) => id === reference?.line)?.adapter;
  const port = databaseChoices.find(({ id }) => id === adapter)?.database?.parts.port;
  return typeof port === 'object' && port.output === reference?.output;
}

function formOf(plan: Plan, value: PlanValue): string | undefined {
  const scheme = typeof value === 'string' ? /^[\w+]+:\/\//.exec(value)?.[0] : undefined;
  if (scheme) return `a URL that starts with ${scheme}${String(value).includes('?') ? '' : ' and has no parameters'}`;
  const [reference] = referencesIn({ value });
  const adapter = plan.lines.find(({ id }) => id === reference?.line)?.adapter;
  const url = databaseChoices.find(({ id }) => id === adapter)?.database?.url;
  return url !== undefined && url === reference?.output
    ? 'the connection string, without a transaction pooler'
    : undefined;
}
