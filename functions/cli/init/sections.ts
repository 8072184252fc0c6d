/** Chooses the providers of a starter plan from what was detected and answered. */

import { byPrecedence, setsDatabaseUrl } from './app-variables.ts';
import { type Detected, starters } from './detect.ts';
import { isUsable, needsPostgres } from './migrations/find.ts';
import type { Answers } from './model/doubts.ts';
import { isHost } from './recipe-hints.ts';

export type Section = (typeof starters)[number];

const examples = starters.filter(({ isExample }) => isExample);
const exampleFirst = (sections: readonly Section[]): Section[] =>
  sections.toSorted((a, b) => Number(!a.isExample) - Number(!b.isExample));

export const databaseChoices = exampleFirst(starters.filter(({ database }) => database));
/** The hosts that can give each preview its own variables. */
export const hostChoices = exampleFirst(starters.filter(({ host }) => host?.stableUrl));

const foundIn = ({ found, migrations }: Detected): Section[] =>
  starters.filter(({ id }) => found.some((one) => one.id === id) || migrations.some(({ provider }) => provider === id));

/** The database to suggest, if a migration needs one and none was detected. */
export const suggestedDatabase = (detected: Detected): string | undefined =>
  detected.migrations.some(needsPostgres) && !foundIn(detected).some(({ wirings }) => wirings)
    ? databaseChoices[0]?.id
    : undefined;

function isHostedElsewhere(detected: Detected): boolean {
  const { unsupported, cdkApps, deployments, procfiles, recipes, hasUnsettledHost } = detected;
  const signs = [unsupported, cdkApps, deployments, procfiles, recipes.filter(isHost)];
  return hasUnsettledHost || signs.some(({ length }) => length > 0);
}

/** The host to suggest, if an app needs its database and nothing points to a host. Only a JavaScript web app gets one. */
export function suggestedHost(detected: Detected): string | undefined {
  if (!detected.migrations.some(needsPostgres) || foundIn(detected).some(({ host }) => host)) return undefined;
  const hasWebApp = detected.apps.some((app) => app.isWebApp && app.migrations.some(isUsable));
  return hasWebApp && !isHostedElsewhere(detected) ? hostChoices[0]?.id : undefined;
}

/** The examples for a plan without providers, except those that the files speak against. */
export function exampleSections(detected: Detected): Section[] {
  const refusals = detected.migrations.map(({ tool }) => tool.refusal);
  if (refusals.some((refusal) => refusal === 'other-database' || refusal === 'other-driver')) return [];
  const fitsHost = !isHostedElsewhere(detected) && !detected.hasOtherLanguage;
  return inFileOrder(examples.filter(({ host }) => fitsHost || !host));
}

/** The providers, in the order of the plan file. An answer replaces the detected providers of its kind. */
export function chooseSections(detected: Detected, answers: Answers): Section[] {
  const { database = suggestedDatabase(detected), appHost = suggestedHost(detected) } = answers;
  const kept = foundIn(detected).filter(
    (one) => !(answers.database && setsDatabaseUrl(one)) && !(answers.appHost && one.host),
  );
  const chosen = starters.filter((one) => kept.includes(one) || one.id === database || one.id === appHost);
  const lacksHost =
    !answers.appHost &&
    !isHostedElsewhere(detected) &&
    chosen.some(({ needsHost }) => needsHost) &&
    !chosen.some(({ host }) => host);
  return inFileOrder([...chosen, ...(lacksHost ? hostChoices.slice(0, 1) : [])]);
}

function inFileOrder(sections: readonly Section[]): Section[] {
  const rank = ({ order = Number.MAX_SAFE_INTEGER }: Section): number => order;
  return sections.toSorted((a, b) => rank(a) - rank(b));
}

/** The providers whose databases migrations can run on. None if the app's main database is not PostgreSQL. */
export function postgresSections(sections: readonly Section[]): Section[] {
  const databases = byPrecedence(sections).filter(({ wirings }) => wirings);
  return databases[0]?.database ? databases.filter(({ database }) => database) : [];
}

/** Says which providers were guessed, and how to choose others. */
export function guessNotes(detected: Detected, answers: Answers): string[] {
  const guesses = [
    ['database provider', '--database', databaseChoices, answers.database ? undefined : suggestedDatabase(detected)],
    ['host', '--app-host', hostChoices, answers.appHost ? undefined : suggestedHost(detected)],
  ] as const;
  return guesses.flatMap(([kind, flag, choices, guess]) => {
    const title = choices.find(({ id }) => id === guess)?.title;
    return title
      ? `No ${kind} was detected, so the plan uses ${title}. For another, delete the plan and run the command again with ${flag}.`
      : [];
  });
}
