/** Commands that release nothing. They have no weight: the generator puts them between the other moves, if the profile lists them. */
import { byPlayer, command, live, type Move, ofLine, table } from './move.ts';
import { plansOf } from './repository.ts';

const typed = (words: Parameters<typeof command>[0], on: Move['on'] = live): Move => ({
  weight: 0,
  on,
  perform: command(words),
});

export const chores = table({
  plan: typed(() => ['plan']),
  /** Asks from a pull request's branch what its merge would change. */
  planMerge: {
    weight: 0,
    on: ['open'],
    perform: (repository, branch, step) =>
      command(() => ['plan'])(repository, branch, step).map((action) => ({ ...action, environment: 'production' })),
  },
  exec: typed((line) => (line === undefined ? undefined : ['exec', '--with', `VALUE=${line}.id`])),
  scan: typed(() => ['drift'], ['default']),
  listOrphans: typed(() => ['prune']),
  previewRecovery: typed(() => ['recover']),
  recover: typed(() => ['recover', '--yes']),
  /** Hands a line's resources to the next plan, whether or not that declares them. */
  handOver: {
    weight: 0,
    on: ['default'],
    perform(repository, branch, step) {
      const paths = plansOf(repository, branch).map(({ path }) => path);
      return command(ofLine('move'))(repository, branch, step).map((action) => {
        const to = paths[(paths.indexOf(action.plan) + 1) % paths.length] ?? '';
        return { ...action, command: [...action.command, '--to', to] };
      });
    },
  },
  /** The providers refuse a preview's `destroy`, and `lockkeeper env clean-up` runs next. It needs state in PostgreSQL. */
  cleanUp: byPlayer(0, 'cleanUp', ['open']),
  /** Ends the history: the player deletes the repository and retires it, instead of removing its scopes. */
  retire: { weight: 0, on: ['default'], perform: () => [] },
});

export type ChoreName = keyof typeof chores;
