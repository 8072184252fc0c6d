/** The people of a history. Without gates, kim does everything and robin decides. */

export type Person = 'kim' | 'alex' | 'sam' | 'robin';

/** robin writes nothing and starts no release, so that somebody can always approve. */
export const authors: readonly Person[] = ['kim', 'alex', 'sam'];

/** Of production, with gates. sam maintains the repository, but is not among them. */
export const approvers: readonly Person[] = ['kim', 'alex', 'robin'];

export const roles: Readonly<Record<Person, string>> = {
  kim: 'write',
  alex: 'admin',
  sam: 'maintain',
  robin: 'maintain',
};

/** An environment without listed approvers takes the word of any maintainer. */
export const isApprover = (person: Person, environment: string): boolean =>
  environment === 'production' ? approvers.includes(person) : roles[person] !== 'write';

export const principalOf = (login: string): string => `arn:aws:iam::111122223333:user/${login}`;
export const slackIdOf = (person: Person): string => `U${person.toUpperCase().padStart(9, '0')}`;

/** Where a person gives a command, if not in a terminal. One that the channel lacks is typed there after all. */
export type Channel = 'comment' | 'check' | 'slack' | 'console';
