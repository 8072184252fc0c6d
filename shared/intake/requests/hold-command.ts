/** What `hold` and `unhold` share, whichever channel they come from. */

import type { HoldAnswer } from '../../../events/hold-command.ts';
import type { Reader } from '../../advice/reader.ts';
import { say } from '../../advice/sentences.ts';
import type { HeldPlace, Tally } from '../../approvals/holds/hold-voters.ts';
import type { Advice } from '../../errors/advice.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Person } from '../../model/approval/decision.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { Policy } from '../../model/config/policy.ts';
import { isProtected } from '../../policy/policy.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import type { EnvironmentUse } from '../../store/sides/environment-side.ts';

/** A local command has these too. */
export type HoldCommandPorts = BasePorts & Pick<Ports, 'codeHost' | 'objects' | 'redactor' | 'mode'>;

/** A hold as a command left it. */
export interface CountedHold extends Tally {
  readonly hold: Hold;
}

export interface HoldResult {
  readonly holds: readonly CountedHold[];
  /** Paragraphs for the user. */
  readonly texts: readonly Advice[];
}

export interface HoldOrigin {
  readonly person: Person;
  /** Id of the command, comment or click, used to ignore duplicates. */
  readonly start: string;
}

export const useOf = ({ repository, policy, environment }: HeldPlace): EnvironmentUse => ({
  repository: repository.id,
  environment,
  isProtected: isProtected(policy, environment),
  access: 'write',
});

/** For example `production`, or `production (plans web, db)` if the policy has other plans than these. */
export function placeName({ plans }: Policy, holds: readonly Pick<Hold, 'plan' | 'environment'>[]): string {
  const names = [...new Set(holds.map(({ plan }) => plan))];
  const isWhole = plans.every(({ name }) => names.includes(name));
  return `${holds[0]?.environment}${isWhole ? '' : ` (${names.length === 1 ? 'plan' : 'plans'} ${names.join(', ')})`}`;
}

/** The answer is stored in one item, and posted as one comment. */
const maxAnswered = { holds: 200, texts: 30 } as const;

export function answerOf({ holds, texts }: HoldResult, given: Reader): HoldAnswer {
  // Only an approver gets this answer, but everybody reads a comment.
  const reader = given.channel === 'comment' ? given : { ...given, isApprover: true };
  const more: Advice[] = texts.length > maxAnswered.texts ? [[{ verb: 'status', when: 'For the rest' }]] : [];
  return {
    holds: holds.slice(0, maxAnswered.holds).map(({ hold: { id, plan, environment, commit, state }, by, missing }) => ({
      id,
      plan,
      environment,
      ...definedFields({ commit }),
      lifted: state === 'ended',
      votes: [...by],
      missing,
    })),
    texts: [...texts.slice(0, maxAnswered.texts), ...more].map((advice) => say(reader, ...advice)),
  };
}
