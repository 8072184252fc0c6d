/** Chooses a team's upgrade steps, and adds them to the report of `doctor`. */

import type { Reader } from '../../../../shared/advice/reader.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import type { Advice, Step } from '../../../../shared/errors/advice.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { count } from '../../../../shared/render/text/labels.ts';
import { wrap, wrapLines } from '../../../../shared/render/text/wrap.ts';
import { isBefore, productVersion } from '../../../../shared/runtime/version.ts';
import { capitalize } from '../../../../shared/text/quoted.ts';
import type { CommandResult, Screen } from '../../../queries/result.ts';
import { type Origin, originOf, pinsEarlierVersion } from './origin.ts';
import type { UpgradeStep } from './step.ts';
import { stepsByVersion, updateSteps } from './steps.ts';
import type { Team } from './team.ts';

interface ListedStep {
  readonly id: string;
  /** What in the team's setup calls for it. */
  readonly cause: string;
  readonly remedy: string;
}

export interface Upgrade {
  readonly origin: Origin | undefined;
  readonly steps: readonly ListedStep[];
  /** How many more steps the team would get if it came from the first version. 0 if its version is certain. */
  readonly ifOlder: number;
}

/** @param given the version that the user comes from. It replaces what the team's state shows. */
export function upgradeOf(team: Team, given: string | undefined, reader: Reader): Upgrade {
  const origin: Origin | undefined = given === undefined ? originOf(team) : { version: given };
  const isAhead = (version: string): boolean => origin !== undefined && isBefore(origin.version, version);
  const called = [[productVersion, updateSteps] as const, ...stepsByVersion].flatMap(([version, steps]) =>
    steps.flatMap((step) => {
      const cause = step.cause(team);
      const isDue = step.isVerifiable ?? (isAhead(version) || (origin?.mayBeOlder && step.guardsRelease));
      return cause ? { step, cause, isDue } : [];
    }),
  );
  const steps = called
    .filter(({ isDue }) => isDue)
    .map(({ step, cause }) => ({ id: step.id, cause, remedy: say(reader, ...adviceFor(step, team)) }));
  return { origin, steps, ifOlder: origin?.mayBeOlder ? called.length - steps.length : 0 };
}

function adviceFor({ advice, page }: UpgradeStep, team: Team): Advice {
  const source = pinsEarlierVersion(team) && { 'ci-source': { blank: 'source' } };
  const own = advice.map((part) =>
    typeof part !== 'string' && part.verb === 'init' && team.workflow
      ? { ...part, flags: { ...part.flags, ci: team.workflow.host, ...source } }
      : part,
  );
  return [...own, ...(page ? [`See ${page}.`] : [])];
}

/** Steps never change the exit code. */
export const withUpgrade = (result: CommandResult, upgrade: Upgrade, reader: Reader): CommandResult => ({
  ...result,
  document: {
    ...result.document,
    upgrade: {
      from: upgrade.origin?.version ?? null,
      to: productVersion,
      mayBeOlder: upgrade.origin?.mayBeOlder === true,
      steps: upgrade.steps,
    },
  },
  text: (screen) => result.text(screen) + upgradeText(upgrade, reader, screen),
});

function upgradeText({ origin, steps, ifOlder }: Upgrade, reader: Reader, { columns, paint }: Screen): string {
  if (!origin && steps.length === 0) return '';
  const title = origin ? `Upgrade from ${origin.version} to ${productVersion}` : 'Upgrade steps that remain';
  const older: Step = {
    verb: 'doctor',
    flags: { 'from-version': { blank: 'version' } },
    when: 'If it was earlier',
    to: `see up to ${count(ifOlder, 'more step')}`,
  };
  const basis = say(reader, origin?.evidence, ifOlder > 0 && older);
  const items = steps.flatMap(({ cause, remedy }, at) => {
    const number = `${at + 1}. `;
    const hang = ' '.repeat(number.length);
    const width = columns ?? Number.POSITIVE_INFINITY;
    return [...wrap(`${heading(cause)}:`, hang, width, number), ...wrap(remedy, hang, width, hang)];
  });
  const unseen =
    'Your own scripts and IAM policies were not checked. See docs/guides/upgrade.md for what else changes.';
  const rows = [
    paint('open', title),
    ...(basis ? [wrapLines(plain(basis, basis.length), columns)] : []),
    ...(items.length > 0
      ? items
      : [`Coming from ${origin?.version}, your plans, policy, workflow and state call for no step.`]),
    ...(origin && isBefore(origin.version, productVersion) ? [wrapLines(unseen, columns)] : []),
  ];
  return `\n${rows.join('\n')}\n`;
}

const heading = (cause: string): string => capitalize(plain(`for ${cause}`, 400));
