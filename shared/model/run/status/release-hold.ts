/** A hold as `status` and the bus show it. Names and reasons are masked user input. */

import type { Advice } from '../../../errors/advice.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { Hold, HoldCause } from '../../approval/hold.ts';
import { channelOf } from './decision-channel.ts';

export interface HoldFacts {
  readonly cause: HoldCause['is'];
  /** When it was set, ISO 8601. */
  readonly at: string;
  /** Who set it, rejected or undid. */
  readonly by?: string;
  /** The channel, if a person set it. */
  readonly through?: string;
  readonly reason?: string;
  readonly commit?: string;
  /** The run that was rejected, undid or failed. */
  readonly run?: string;
  readonly pullRequest?: number;
  /** The earlier environment in which the cause arose. */
  readonly upstream?: string;
}

export interface ReleaseHold extends HoldFacts {
  readonly id: string;
  /** Those whose votes do not count. */
  readonly authors: readonly string[];
  /** Who has voted to lift it. Their eligibility is checked again with each vote. */
  readonly votes: readonly string[];
  readonly required: number;
  /** The environment has `commit` already, so the hold stops only later releases. */
  readonly live?: true;
  readonly text: string;
  /** How to lift it. In output, `text` also spells it. */
  readonly advice?: Advice;
}

export function factsOfHold({ cause, at, commit, upstream }: Hold): HoldFacts {
  const person = cause.is === 'person' ? cause.by : undefined;
  return {
    cause: cause.is,
    at,
    ...definedFields({
      by: cause.is === 'person' ? cause.by.name : 'by' in cause ? cause.by : undefined,
      through: person && channelOf({ through: person.through, ...definedFields({ ci: person.ci }) }),
      reason: 'reason' in cause ? cause.reason : undefined,
      commit,
      run: 'run' in cause ? cause.run : undefined,
      pullRequest: 'pullRequest' in cause ? cause.pullRequest : undefined,
      upstream,
    }),
  };
}
