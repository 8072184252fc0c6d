/** Chooses the apps that the plan creates for each preview, and writes their lines. */

import type { Starter } from '../../../shared/adapters/definition/starter.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import type { AppLines } from './app-hosts/app-host.ts';
import { appHosts } from './app-hosts/registry.ts';
import { otherVariables, wireVariables } from './app-variables.ts';
import { type Deployment, type Detected, none, starters } from './detect.ts';
import { freeId } from './migration-lines.ts';
import { isUsable } from './migrations/find.ts';
import { type Answers, type Doubt, listOf } from './model/doubts.ts';
import { folderNames } from './repository/project-folders.ts';
import { databaseChoices } from './sections.ts';

/** The values of `--app-host`: the hosts that can give each preview its own variables. */
export const hostNames: readonly string[] = [
  ...starters
    .filter(({ host }) => host?.stableUrl)
    .toSorted((a, b) => Number(!a.isExample) - Number(!b.isExample))
    .map(({ id }) => id),
  ...appHosts.map(({ id }) => id),
  none,
];

const withHost = (answers: Answers, appHost: string): Answers => ({ ...answers, appHost });

/** An answer replaces what the files say. Without one, a folder with the files of several hosts is in doubt. */
export function chooseDeployments(detected: Detected, { appHost }: Answers): { chosen: Deployment[]; doubts: Doubt[] } {
  if (appHost !== undefined) {
    const host = appHosts.find(({ id }) => id === appHost);
    const own = detected.deployments.filter((one) => one.host === host);
    const assumed = host ? detected.servers.map((app) => ({ host, app, evidence: [] })) : [];
    return { chosen: own.length > 0 ? own : assumed, doubts: [] };
  }
  const groups = [...Map.groupBy(detected.deployments, ({ app }) => app.path).values()];
  const disputed = groups.filter((group) => group.length > 1 || rivalsOf(detected, group).length > 0);
  return {
    chosen: groups.filter((group) => !disputed.includes(group)).flat(),
    doubts: disputed.length > 0 ? [disputeDoubt(disputed.flat(), rivalsOf(detected, disputed.flat()))] : [],
  };
}

/** The detected hosts with previews of their own that may serve these apps. */
function rivalsOf({ found, apps, root }: Detected, deployments: readonly Deployment[]): Detected['found'] {
  const isWhole = deployments.some(({ app }) => app.path === root.path || apps.every(({ path }) => path === app.path));
  return found.filter(
    ({ id }) =>
      starters.some((one) => one.id === id && one.host) &&
      (isWhole || deployments.some(({ app }) => app.hosts.includes(id))),
  );
}

/** An open-source app often has the files of every host that its users may deploy it to. */
function disputeDoubt(deployments: readonly Deployment[], rivals: Detected['found']): Doubt {
  const all = [...rivals, ...deployments.map(({ host, evidence }) => ({ id: host.id, name: host.title, evidence }))];
  const signs = all.map(({ name, evidence }) => `${name} (${listOf(evidence)})`).join(', ');
  const titles = [...new Set(deployments.map(({ host }) => host.title))].join(' or ');
  const ids = [...new Set(all.map(({ id }) => id))].filter((id) => hostNames.includes(id));
  return {
    saw: `No line was written for ${titles}: the files point to several hosts, ${signs}.`,
    remedy: hostAdvice([...new Set(deployments.map(({ host }) => host.id))]),
    query: { text: `The files point to ${signs}. Who hosts the app's previews?`, accepts: ids, answer: withHost },
  };
}

const hostAdvice = (ids: readonly string[]): string =>
  say(anyReader, {
    verb: 'init',
    flags: { 'app-host': ids.length === 1 ? ids[0] : { blank: 'name' } },
    to:
      ids.length === 1
        ? 'add its lines'
        : `add the lines for ${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(ids)}`,
  });

/** Works without a migration tool, and beside an existing plan, whose lines `init` never rewires. */
export const databaseStep = ({ database, databaseVariable = 'DATABASE_URL', appHost }: Answers, to: string): Step => ({
  verb: 'init',
  flags: {
    plan: 'new.plan.yaml',
    'dry-run': true,
    database: database === undefined || database === none ? databaseChoices[0]?.id : database,
    'database-variable': databaseVariable,
    ...(appHost && { 'app-host': appHost }),
  },
  to,
  how: 'and copy its lines',
});

/** For new apps in a plan that creates no database. An app on SQLite or MySQL could not use the advised one. */
export const noDatabaseNotes = (answers: Answers, { migrations }: Detected): string[] =>
  answers.database === none || migrations.some(({ tool }) => tool.refusal === 'other-database')
    ? []
    : [say(anyReader, "The preview's app gets no database.", databaseStep(answers, 'give it one'))];

export const sharedDatabaseText = "No line passes the preview's database to your app, which keeps using its own.";

/** For a plan without a host. Heroku, Dokku, Railway and local process managers all read a Procfile. */
export function missingHostDoubt({ procfiles, migrations }: Detected, hasDatabase: boolean): Doubt[] {
  if (!hasDatabase && procfiles.length === 0) return [];
  const names = [...new Set(migrations.filter(isUsable).flatMap(({ tool }) => Object.keys(tool.variables)))];
  const seen = procfiles.length > 0 ? ` ${listOf(procfiles)} may be for Heroku or another host.` : '';
  const elsewhere = names.length > 0 ? ` At another host, give the line that deploys it ${names.join(', ')}.` : '';
  return [
    {
      saw: `${hasDatabase ? sharedDatabaseText : 'No line deploys your app.'}${seen}`,
      remedy: `${hostAdvice(hostNames.filter((name) => name !== none))}${elsewhere}`,
      query: { text: `${seen} Who hosts the app's previews?`.trim(), accepts: hostNames, answer: withHost },
    },
  ];
}

export interface DeploymentLines extends AppLines {
  /** Introduces the lines in the plan. */
  readonly comment: string;
  readonly isWired: boolean;
}

/**
 * @param databases the providers of the plan's database lines.
 * @param after the migration lines.
 * @param taken the ids of the plan's other lines.
 */
export function deploymentLines(
  deployments: readonly Deployment[],
  databases: readonly Starter[],
  after: readonly string[],
  taken: readonly string[],
): DeploymentLines[] {
  const ids = [...taken];
  const names = folderNames(deployments.map(({ app }) => app));
  return deployments.map(({ host, app }, index) => {
    const isSingle = deployments.length === 1;
    const wired = wireVariables(databases, app, isSingle || app.usesDatabase);
    function newId(wanted: string): string {
      const suffix = isSingle || !/^(app|deploy)$/.test(wanted) ? '' : `-${names[index]}`;
      const id = freeId(
        `${wanted}${suffix}`
          .toLowerCase()
          .replace(/[^a-z0-9]+/g, '-')
          .slice(0, 56),
        ids,
      );
      ids.push(id);
      return id;
    }
    const values = Object.fromEntries(wired);
    const { lines, todo, notes } = host.lines({
      folder: app.folder,
      values,
      after: wired.size > 0 ? after : [],
      newId,
    });
    const others = otherVariables(app, wired);
    const example = others.length > 0 ? ` The .env files also name ${listOf(others)}.` : '';
    const recipes = say(anyReader, { verb: 'recipe', name: host.id, when: 'For lines that set more' });
    return {
      lines,
      todo,
      notes: [
        ...notes,
        `The app of line ${lines[0]?.id} has only the variables that the plan sets.${example} ${recipes}`,
      ],
      comment: `One app at ${host.title} per pull request, deleted when it closes.`,
      isWired: wired.size > 0,
    };
  });
}
