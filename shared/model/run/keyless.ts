/** Why a plan with PostgreSQL's review role leaves a line to the release. No setting changes that. */
export const keylessReasons = {
  due: 'only production’s key can tell whether its inputs have changed since it last ran',
  accepted: 'only production’s key can tell whether its accepted drift still holds',
  differs: 'only production’s key can tell whether this difference is an edit outside Lockkeeper',
  hidden: 'its provider hides a value, which only production’s key can compare',
} as const;

const unsetLead = 'this machine lacks a value to plan it with. Set ';

/** Why a user's plan with that role leaves a line out. @param choices for each value, the names under which it would do. */
export const unsetReason = (choices: readonly string[]): string => `${unsetLead}${choices.join(', and ')}`;

export const isKeylessReason = (reason: string): boolean =>
  reason.startsWith(unsetLead) || Object.values<string>(keylessReasons).includes(reason);
