/** A later `init --app-host`: appends the lines that give each preview's app its database. Calls no provider. */

import type { Todo } from '../../../shared/adapters/definition/starter.ts';
import { commandOf } from '../../../shared/advice/command.ts';
import { orUndefined } from '../../../shared/errors/error.ts';
import type { Plan } from '../../../shared/model/config/plan.ts';
import { environmentPolicy } from '../../../shared/policy/policy.ts';
import { readPolicyFile } from '../checkout/project/policy-file.ts';
import { previewLinesOf } from './add-migrations.ts';
import { type AppLines, dependsOn } from './app-hosts/app-host.ts';
import { wireVariables } from './app-variables.ts';
import { chooseDeployments, deploymentLines, hostNames, noDatabaseNotes } from './deployments.ts';
import { type Detected, detect, none, starters } from './detect.ts';
import {
  addedLines,
  type Draft,
  policyOfDraft,
  withLines,
  withNotes,
  withPolicyValue,
  withStarterPolicy,
} from './draft.ts';
import { freeId } from './migration-lines.ts';
import type { Answers } from './model/doubts.ts';
import { flowText, type NewLine } from './model/line-text.ts';
import { previewMigrations } from './production-lines.ts';
import { type Asking, askVisibility } from './questions.ts';
import { folderNames } from './repository/project-folders.ts';
import { repositoryFiles } from './repository/repository-files.ts';
import { hostChoices, type Section } from './sections.ts';
import { recipeHosts } from './starter-policy.ts';

/** The adapters and the recipes' providers that a plan's previews use. */
export const previewProviders = (plan: Plan): string[] =>
  previewLinesOf(plan).map(({ adapter, recipe }) => recipe?.name.split('.')[0]?.replace(/_machines$/, '') ?? adapter);

/** Undefined unless the flag names a host that the plan's previews lack. */
export async function addApp(flags: Answers, start: Draft, asking: Asking): Promise<Draft | undefined> {
  const [{ appHost = none }, { plan }, { cwd }] = [flags, start, asking];
  if (appHost === none || previewProviders(plan).includes(appHost)) return undefined;
  const detected = detect(repositoryFiles(cwd), flags);
  const host = hostChoices.find(({ id }) => id === appHost);
  const after = previewMigrations(plan).map(({ id }) => id);
  const taken = plan.lines.map(({ id }) => id);
  const apps = host
    ? [variableLines(host, detected, plan)]
    : deploymentLines(chooseDeployments(detected, flags).chosen, databasesOf(plan), after, taken);
  const lines = apps.flatMap((app) => app.lines);
  // Earlier releases accept the flag with any plan, so lines that do not fit are no error.
  const comment = `The app's previews. Added by \`${commandOf({ verb: 'init' })}\`.`;
  const appended = orUndefined(() => withLines(cwd, start, lines, comment));
  if (!appended) return withNotes(start, `These lines do not fit into ${start.path}: ${lines.map(flowText).join(' ')}`);
  const draft = withNotes(
    appended,
    ...otherHostNotes(plan),
    ...apps.flatMap(({ notes }) => notes),
    ...(lines.length > 0 && databasesOf(plan).length === 0 ? noDatabaseNotes(flags, detected) : []),
    ...apps
      .flatMap(({ todo }) => todo)
      .map(({ path, placeholder, hint }) => `Fill in ${path} (${placeholder}). ${hint}`),
  );
  if (host) return draft;
  if (readPolicyFile(cwd))
    return orUndefined(() => withAppAllowed(cwd, draft)) ?? withStarterPolicy(cwd, draft, undefined);
  return withStarterPolicy(cwd, draft, (await askVisibility(flags, asking)).visibility);
}

const otherHostNotes = (plan: Plan): string[] =>
  hostNames
    .filter((name) => previewProviders(plan).includes(name))
    .map((name) => `The plan's lines for ${name} remain. If previews no longer run there, remove them.`);

/** Lets previews call the host's API and run the deploy command. @throws LockkeeperError USAGE, POLICY_INVALID */
function withAppAllowed(cwd: string, start: Draft): Draft {
  const lines = addedLines(start);
  const { commands, httpHosts } = environmentPolicy(policyOfDraft(cwd, start), 'preview');
  const hosts = recipeHosts(lines).filter((name) => !httpHosts.includes(name));
  let draft = start;
  if (!commands && lines.some(({ adapter }) => adapter === 'command'))
    draft = withPolicyValue(cwd, draft, ['environments', 'preview', 'commands'], {});
  if (hosts.length > 0)
    draft = withPolicyValue(cwd, draft, ['environments', 'preview', 'http_hosts'], [...httpHosts, ...hosts]);
  return draft;
}

/** The providers of the plan's databases, with their outputs under the ids that the plan gives the lines. */
function databasesOf(plan: Plan): Section[] {
  const lines = previewLinesOf(plan);
  return starters.flatMap((section) => {
    const { database, wirings = [] } = section;
    const own = lines.filter(({ adapter }) => adapter === section.id);
    const id = own.find(({ op }) => op === database?.op.name)?.id;
    if (database && id) {
      const renamed = wirings.map(([names, from, ...rest]) => [names, from.replace(/^[^.]+/, id), ...rest] as const);
      return [{ ...section, database: { ...database, line: id }, wirings: renamed }];
    }
    const isAsGenerated =
      wirings.length > 0 && wirings.every(([, from]) => own.some((line) => from.startsWith(`${line.id}.`)));
    return isAsGenerated ? [section] : [];
  });
}

/** For a host that builds previews itself. Settings go on the lines, so that no existing part of the file changes. */
function variableLines({ id: adapter, settings, host }: Section, { servers }: Detected, plan: Plan): AppLines {
  const names = folderNames(servers);
  const todo: Todo[] = [];
  const lines = servers.map((app, index): NewLine => {
    const wanted = servers.length > 1 ? `env-${names[index]}` : 'env';
    const id = freeId(
      wanted,
      plan.lines.map((line) => line.id),
    );
    const provider = settings.flatMap(({ key, optional, hint }) => {
      const isInBlock = plan.providers[adapter]?.[key] !== undefined && !(key === host?.appKey && index > 0);
      const value = app.ids.get(`${adapter}.${key}`);
      if (value === undefined && (optional || isInBlock)) return [];
      const placeholder = `fill-in-the-${adapter}-${key}${index > 0 ? `-of-${names[index]}` : ''}`;
      if (value === undefined) todo.push({ path: `changes.${id}.provider.${key}`, placeholder, hint });
      return [[key, value ?? placeholder]];
    });
    const params = {
      ...(provider.length > 0 && { provider: Object.fromEntries(provider) }),
      ...dependsOn(previewMigrations(plan).map((line) => line.id)),
      ...host?.params,
      values: Object.fromEntries(wireVariables(databasesOf(plan), app, true)),
    };
    return { id, adapter, op: 'env', environments: ['preview'], params };
  });
  return { lines, todo, notes: [] };
}
