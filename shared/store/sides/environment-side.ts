/** Which role may act on an environment (P16). An environment stays with the side that has its ledger. */

import { type Advice, advised, type Step } from '../../errors/advice.ts';
import { adviceOf, codedError, type LockkeeperError, type Problem } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { alwaysProtected } from '../../policy/policy.ts';
import { absent, type Key, type Table } from '../../ports/table.ts';
import { freezeKey, type ScopeAddress } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { listHeads } from '../ledger/head.ts';

export interface EnvironmentUse {
  /** The repository's id. */
  readonly repository: string;
  readonly environment: string;
  /** By the current policy. */
  readonly isProtected: boolean;
  readonly access: 'read' | 'remove' | 'write';
  /** The command only plans. */
  readonly isPlan?: boolean;
}

/** On production's side: the environment's ledger is there, whatever the policy says later. */
export const environmentSideKey = (repository: string, environment: string): Key => ({
  pk: freezeKey(repository, environment).pk,
  sk: 'SIDE',
});

export async function holdEnvironment(ports: Writer, repository: string, environment: string): Promise<void> {
  await write(ports, environmentSideKey(repository, environment), { put: { format: 1, environment } }, absent);
}

/**
 * Does nothing in a store without roles. Production's first write in an environment records that it holds it.
 * @throws LockkeeperError STATE_ROLE
 */
export async function checkSide(ports: Writer, use: EnvironmentUse): Promise<void> {
  const refusal = await sideRefusal(ports.table, use);
  if (refusal) throw refusal;
  if (ports.table.otherSide?.side === 'preview' && use.access !== 'read')
    await holdEnvironment(ports, use.repository, use.environment);
}

/** Why the role that is logged in may not act on the environment. Only reads. */
export async function sideRefusal(table: Table, use: EnvironmentUse): Promise<LockkeeperError | undefined> {
  const { otherSide } = table;
  if (!otherSide) return undefined;
  const { repository, environment, isProtected } = use;
  const key = environmentSideKey(repository, environment);
  if (otherSide.side === 'preview') {
    if (environment === alwaysProtected || (await table.get(key))) return undefined;
    if (!isProtected) return wrongRole(`${environment} is not protected`, 'preview');
    // mutation-point: sides.newly-protected
    return (await otherSide.hasLedger(repository, environment)) ? ledgerIsWithPreviews(environment) : undefined;
  }
  const isHeld = environment === alwaysProtected || (await otherSide.get(key)) !== undefined;
  if (isHeld && !isProtected) return ledgerIsWithProduction(environment);
  // mutation-point: sides.refuse-preview-role
  if (!isProtected || (!isHeld && use.access !== 'write' && (await hasScopeIn(table, use)))) return undefined;
  return wrongRole(`${environment} is protected`, 'production', ...(use.isPlan ? planWithReviewRole : []));
}

const hasScopeIn = async (table: Table, { repository, environment }: EnvironmentUse): Promise<boolean> =>
  (await listHeads(table, repository)).some(
    ({ address }) => (address as ScopeAddress | undefined)?.environment === environment,
  );

export const createReviewRoleStep: Step = {
  verb: 'state-init',
  flags: { 'review-role': true },
  when: 'If nobody has review.secret yet',
  how: 'as the database’s administrator',
};

const planWithReviewRole: Advice = ['To plan without production’s secret, use review.secret.', createReviewRoleStep];

const wrongRole = (why: string, side: string, ...more: Advice): LockkeeperError =>
  codedError(
    'STATE_ROLE',
    `${why}, so its state belongs to the ${side} role. This command has the other one’s secret.`,
    `Set LOCKKEEPER_STATE to the text of ${side}.secret, or use the two variables in ${side}.env.`,
    ...more,
  );

export const ledgerIsWithPreviews = (environment: string): LockkeeperError =>
  codedError(
    'STATE_ROLE',
    `${environment} is protected now, but the preview role has its ledger, which a pull request could have edited.`,
    {
      verb: 'forget-all',
      scope: { environment },
      when: 'With the preview role',
      how: 'for each branch and plan that was released there',
      note: 'That keeps the resources, and the production role then adopts them.',
    },
    { verb: 'state-init', flags: { force: true }, to: 'ignore that ledger instead', how: 'as the administrator' },
  );

const ledgerIsWithProduction = (environment: string): LockkeeperError =>
  codedError(
    'STATE_ROLE',
    `${environment} was protected, so the production role has its ledger.`,
    'Go on with the production role.',
    {
      verb: 'state-init',
      to: 'give the environment to the preview role',
      first: 'destroy or forget its resources',
      how: 'as the administrator',
    },
  );

/**
 * The preview role could approve its own run, so it applies nothing that needs approval.
 * @param protects the protected environments that the run's lines write to.
 * @throws LockkeeperError STATE_ROLE
 */
export function assertMayWrite({ otherSide }: Table, environment: string, protects: readonly string[]): void {
  if (otherSide?.side !== 'production' || protects.length === 0) return;
  if (protects.includes(environment)) throw wrongRole(`${environment} is protected`, 'production');
  throw codedError(
    'STATE_ROLE',
    `A line of this plan writes to ${protects.join(', ')}, which only the production role may change.`,
    `Limit that line with \`environments: [${protects[0]}]\`.`,
  );
}

/** Neither side reads the other's promotions, and production could not trust a preview's. */
export async function upstreamRefusal(
  table: Table,
  { repository, environment }: Pick<Run, 'repository' | 'environment'>,
  upstream: string,
  isProtected: boolean,
): Promise<Problem | undefined> {
  const use = { repository: repository.id, environment: upstream, isProtected, access: 'write' } as const;
  const refusal = await sideRefusal(table, use);
  if (!refusal) return undefined;
  const unprotected = isProtected ? environment : upstream;
  return {
    code: 'STATE_ROLE',
    message: `${environment} takes only commits that have passed ${upstream}, whose state belongs to the other database role.`,
    ...(isProtected && table.otherSide?.side === 'preview'
      ? advised(refusal.message, ...adviceOf(refusal.problem))
      : {
          hint: `In lockkeeper.yaml, set \`protected: true\` for ${unprotected}, or remove \`after\` from ${environment}.`,
        }),
  };
}
