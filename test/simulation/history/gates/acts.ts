/** What people have done about releases, as the player tells the gates' oracle. */
import type { Result } from '../hosts/host.ts';
import type { Person } from '../model/people.ts';
import type { Commit } from '../model/repository.ts';

export interface Decision {
  readonly did: 'approve' | 'reject' | 'withdraw';
  readonly by: Person;
  /** A request or a merge preview. */
  readonly on: Result;
}

export type Act =
  | Decision
  | { readonly did: 'hotfix'; readonly by: Person; readonly environment: string; readonly commit: Commit | undefined }
  | {
      readonly did: 'hold';
      readonly by: Person;
      readonly environment: string;
      readonly plans: readonly string[];
      /** A comment or button names a commit, and is refused if a force push has removed that. */
      readonly namesCommit: boolean;
    }
  | {
      readonly did: 'tick' | 'unhold' | 'freeze' | 'unfreeze';
      readonly by: Person;
      readonly environment: string;
    };
