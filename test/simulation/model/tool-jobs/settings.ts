import type { Faults } from './state.ts';

/** A fault budget and the second run's behavior. */
export interface Setting {
  readonly name: string;
  readonly faults: Faults;
  readonly second: 'applies' | 'seals';
}

const nothing: Faults = { deaths: 0, lapses: 0, doubles: 0, losses: 0, crashes: 0, deadlines: 0 };
const some = (name: string, faults: Partial<Faults>, second: Setting['second'] = 'seals'): Setting => ({
  name,
  faults: { ...nothing, ...faults },
  second,
});

/** These take seconds and run in the tests. */
export const small: readonly Setting[] = [
  some('two runs apply, the lease runs out once', { lapses: 1 }, 'applies'),
  some('the lease runs out twice', { lapses: 2 }),
  some('a function crashes', { lapses: 1, deaths: 1 }),
  some('a start response is lost', { lapses: 1, losses: 1 }),
  some('a process crashes', { lapses: 1, crashes: 1 }),
  some('a deadline passes', { lapses: 1, deadlines: 1 }),
  some('the line is delivered twice, and a start response is lost', { doubles: 1, losses: 1 }),
];

/** These take minutes: `npm run model -- tool-jobs`. */
export const large: readonly Setting[] = [
  ...small,
  some('a function crashes, and a start response is lost', { lapses: 1, deaths: 1, losses: 1 }),
  some('two functions crash', { lapses: 1, deaths: 2 }),
  some('the line is delivered twice', { lapses: 1, doubles: 1 }),
  some('the line is delivered twice, and a process crashes', { lapses: 1, doubles: 1, crashes: 1 }),
  some('a deadline passes, and a function crashes', { lapses: 1, deadlines: 1, deaths: 1 }),
  some('two runs apply, and a function crashes', { lapses: 1, deaths: 1 }, 'applies'),
  some('two runs apply, and a start response is lost', { lapses: 1, losses: 1 }, 'applies'),
  some('two runs apply, the lease runs out twice, and a deadline passes', { lapses: 2, deadlines: 1 }, 'applies'),
];

export const faultsOf = (faults: Partial<Faults>): Faults => ({ ...nothing, lapses: 1, ...faults });
