import { z } from 'zod';
import type { Renamed } from '../../../events/renamed.ts';
import { codec } from '../../json/codec.ts';

/** The `through` of a decision made with a dashboard checkbox. */
export const throughDashboard = 'tick';

/** What a CI host reported about the user of a job that decided. */
const ciReport = z.object({
  host: z.string(),
  /**
   * `reviewer`: let the job run in its protected environment. `starter`: started this job by hand.
   * `actor`: only caused the pipeline, so whoever let the job run is unknown.
   */
  role: z.enum(['reviewer', 'starter', 'actor']),
  /** The address of the job or its workflow run. */
  job: z.string().optional(),
});

export type CiReport = z.infer<typeof ciReport>;

const person = z.object({
  /** GitHub login, or the local user name. */
  name: z.string().min(1),
  /**
   * How the user was identified. `machine`: the unverified local user. `aws`, `slack`: an identity that policy maps to a GitHub user.
   * `github`: a check button or comment, from a signed webhook. The dashboard: from the edit history.
   * `console`: signed in with GitHub.
   */
  through: z.enum(['machine', 'aws', 'github', 'slack', throughDashboard, 'console']),
  /** The ARN from `sts:GetCallerIdentity` for `aws`; the member id for `slack`. */
  principal: z.string().min(1).optional(),
  /** For `github`: a comment, which GitHub confirmed, or a check button, which it cannot. Absent in older decisions. */
  via: z.enum(['check', 'comment']).optional(),
  /** For `machine`: the name is the one that a CI host reported. */
  ci: ciReport.optional(),
});

/** The request on which a carried decision was given. `pullRequest` is set if that is a merge preview's. */
const origin = z.object({
  run: z.string(),
  q: z.int(),
  digest: z.string(),
  pullRequest: z.int().optional(),
  /** Whether the user had written all of that plan or none of it. Absent if they wrote a part. */
  as: z.enum(['author', 'reviewer']).optional(),
});

export const verdicts = ['approve', 'reject'] as const;

export const decision = z.object({
  verdict: z.enum(verdicts),
  person,
  at: z.iso.datetime(),
  /** The user's reason for a rejection, masked. */
  reason: z.string().optional(),
  /** Why the decision does not count. The controller writes this for the waiting client to display. */
  ignored: z.string().optional(),
  /** When the user withdrew the decision. A withdrawn decision does not count. */
  withdrawn: z.iso.datetime().optional(),
  /** Id of the inbound event that carried the decision, used to detect redelivery. */
  told: z.string().optional(),
  from: origin.optional(),
});

export type Person = z.infer<typeof person>;

/** Whether GitHub authenticated the user. */
export const isVerifiedByGitHub = ({ through }: Pick<Person, 'through'>): boolean =>
  through === 'github' || through === throughDashboard || through === 'console';

/** One user's approval or rejection, bound to a plan digest, run and approval request number (P7). */
export type Decision = Renamed<z.infer<typeof decision>, { told: 'eventId' }>;

/** `consumed` is only in the item: the attempt of the step that locked the decision against withdrawal. */
export const decisionCodec = codec<Decision & { readonly consumed?: number }>({
  eventId: 'told',
  consumed: 'honoured',
});
