import { describe, expect, it } from 'vitest';
import {
  answer,
  principalOf,
  putPolicy,
  runAwaitingApproval,
  throughAws,
} from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { approvalRequestOf } from '../../../test/support/harness/stored-run.ts';
import type { Person } from '../../model/approval/decision.ts';
import { type ApprovalChannel, approvalChannels } from '../../model/config/policy.ts';
import type { Run } from '../../model/run/run.ts';
import { policyFrom, readPolicy } from '../../policy/read/read.ts';
import { checkActions, renderCheck } from '../../render/github/check.ts';
import { buttonIds, openCard } from '../../render/slack/card.ts';
import { approvalRequestTag } from '../../store/approvals/approval-request.ts';
import { readCurrentReport } from '../../store/runs/reports.ts';
import { authorizeRequester } from './authorize-requester.ts';
import { channelRefusal } from './channel-rules.ts';

const approvers = [
  { github: 'ada', aws: principalOf('ada'), slack: 'U00000ADA' },
  { github: 'bob', aws: principalOf('bob') },
];
const policyText = (production: object, others: object = {}): string =>
  JSON.stringify({ version: 1, environments: { production: { approvers, ...production }, ...others } });

async function pending(production: object): Promise<{ harness: Harness; run: Run }> {
  const harness = createHarness('installation');
  putPolicy(harness, policyText(production));
  harness.code.people.set('ada', 'write').set('bob', 'write');
  return { harness, run: await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }]) };
}

const ada: Record<ApprovalChannel, Person> = {
  aws: throughAws('ada'),
  check: { name: 'ada', through: 'github', via: 'check' },
  comment: { name: 'ada', through: 'github', via: 'comment' },
  console: { name: 'ada', through: 'console' },
  dashboard: { name: 'ada', through: 'tick' },
  slack: { name: 'ada', through: 'slack', principal: 'U00000ADA' },
};
const webhook = { format: 4, repository, sender: { login: 'ada', type: 'User' } } as const;

async function press(harness: Harness, run: Run, verb: 'approve' | 'reject'): Promise<Run> {
  const { digest, q } = approvalRequestOf(run);
  const pressed = { verb, digest: digest.slice(0, 12), requestTag: approvalRequestTag({ run: run.id, q }) };
  await harness.happens({
    ...webhook,
    event: 'check_run',
    action: 'requested_action',
    check: { sha: run.commit, externalId: run.id, id: 1, pressed },
  });
  return harness.quiet().then(() => harness.run(run.id));
}

async function approveByComment(harness: Harness, run: Run): Promise<Run> {
  const { digest } = approvalRequestOf(run);
  harness.code.merged.set(run.commit, 7);
  harness.code.written.set(1, { login: 'ada', body: `/lockkeeper approve ${digest}` });
  await harness.happens({
    ...webhook,
    event: 'issue_comment',
    action: 'created',
    comment: { pullRequest: 7, id: 1, answered: { verdict: 'approve', digest } },
  });
  return harness.quiet().then(() => harness.run(run.id));
}

describe('approval_channels', () => {
  it.each(approvalChannels)('[%s] counts that channel and no other', async (allowed) => {
    const { harness, run } = await pending({ approval_channels: [allowed] });
    for (const other of approvalChannels.filter((one) => one !== allowed))
      expect((await answer(harness, run, 'approve', ada[other])).phase).toBe('awaiting');
    expect((await answer(harness, run, 'approve', ada[allowed])).outcome).toBe('complete');
  });

  it.each(['approve', 'reject'] as const)(
    'ignores the check button %s, and then accepts a comment [SEC-86]',
    async (verb) => {
      const { harness, run } = await pending({ approval_channels: ['comment'] });
      expect((await press(harness, run, verb)).phase).toBe('awaiting');
      expect((await approveByComment(harness, run)).outcome).toBe('complete');
    },
  );

  it('does not let a refused button replace a valid approval', async () => {
    const { harness, run } = await pending({ approval_channels: ['comment', 'aws'], required: 2 });
    await approveByComment(harness, run);
    await press(harness, run, 'reject');
    expect((await answer(harness, run, 'approve', throughAws('bob'))).outcome).toBe('complete');
  });

  it('applies to a pending approval without changing its digest', async () => {
    const { harness, run } = await pending({ required: 2 });
    await press(harness, run, 'approve');
    putPolicy(harness, policyText({ required: 2, approval_channels: ['aws'] }));
    expect(await answer(harness, run, 'approve', throughAws('bob'))).toMatchObject({
      approval: { request: approvalRequestOf(run), partial: { by: ['bob'] } },
    });
    expect((await answer(harness, run, 'approve', ada.aws)).outcome).toBe('complete');
  });

  it('counts an older GitHub decision only where both GitHub channels are allowed', () => {
    const counts = (approval_channels?: string[]) =>
      !channelRefusal(
        policyFrom(policyText({ approval_channels })),
        ['production'],
        { name: 'ada', through: 'github' },
        'approve',
      );
    expect([undefined, ['check', 'comment'], ['comment'], ['check']].map(counts)).toEqual([true, true, false, false]);
  });

  it('accepts only the channels that every environment of a run allows', () => {
    const policy = policyFrom(
      policyText(
        { approval_channels: ['aws', 'slack'] },
        { staging: { protected: true, approval_channels: ['check', 'aws'] } },
      ),
    );
    expect(
      approvalChannels.filter(
        (channel) => !channelRefusal(policy, ['preview', 'production', 'staging'], ada[channel], 'approve'),
      ),
    ).toEqual(['aws']);
  });

  it('offers only the allowed channels, and refuses a dashboard request before it starts a run', async () => {
    const limit = { approval_channels: ['comment'] };
    const { harness, run } = await pending(limit);
    const report = await readCurrentReport(harness.world(), run);
    expect(checkActions(report)).toEqual([]);
    expect(
      JSON.stringify(
        openCard(report, { id: 'card', asked: { ...approvalRequestOf(run), run: run.id, repository: repository.id } }),
      ),
    ).not.toContain(buttonIds.approve);
    const text = renderCheck(report).summary;
    expect(text).toContain('/lockkeeper approve');
    expect(text).not.toMatch(/--installation|press Approve/);
    const refusal = await authorizeRequester(
      harness.world(),
      policyFrom(policyText(limit)),
      { ...run, protects: ['production'] },
      'ada',
    );
    expect(refusal?.message).toContain('does not allow the channel dashboard. Use: comment.');
  });

  it.each([[[]], [['github']], ['aws']])('refuses the value %j', (approval_channels) => {
    expect(readPolicy(policyText({ approval_channels }), 'lockkeeper.yaml').problems).toMatchObject([
      { message: expect.stringContaining('approval_channels') },
    ]);
  });

  it('adds nothing to a policy or run that does not use it', async () => {
    expect(JSON.stringify([policyFrom(policyText({})), (await pending({})).run])).not.toMatch(/channels|enforced/i);
  });
});

describe('session names', () => {
  const arn = (pattern: string, name: string): string => `arn:aws:sts::123456789012:${pattern.replace('*', name)}`;
  const mapped = (pattern: string, more: object = {}) =>
    ['ada', 'bob'].map((github) => ({ github, aws: arn(pattern, github), ...more }));
  const shared = 'assumed-role/operators/*';

  it.each([shared, 'federated-user/*'])('cannot make one user count twice as %s [SEC-100]', async (pattern) => {
    const production = { approvers: mapped(pattern), required: 2 };
    const { harness, run } = await pending(production);
    for (const person of [throughAws('bob', arn(pattern, 'bob')), throughAws('ada', arn(pattern, 'ada')), ada.comment])
      expect((await answer(harness, run, 'approve', person)).phase).toBe('awaiting');
    expect(readPolicy(policyText(production), 'lockkeeper.yaml').warnings).toHaveLength(2);
    expect((await answer(harness, run, 'reject', throughAws('bob', arn(pattern, 'bob')))).outcome).toBe('rejected');
  });

  it.each([
    ['Identity Center sets them', 'assumed-role/AWSReservedSSO_Release_0123456789abcdef/*', {}],
    ['IAM enforces them', shared, { aws_name_enforced: true }],
    ['each person has a role', 'assumed-role/*/laptop', {}],
  ])('count where %s', async (_, pattern, more) => {
    const production = { approvers: mapped(pattern, more), required: 2 };
    const { harness, run } = await pending(production);
    await answer(harness, run, 'approve', throughAws('ada', arn(pattern, 'ada')));
    expect((await answer(harness, run, 'approve', throughAws('bob', arn(pattern, 'bob')))).outcome).toBe('complete');
    expect(readPolicy(policyText(production), 'lockkeeper.yaml').warnings).toEqual([]);
  });

  it('of a shared role count where one approval is enough [SEC-101]', async () => {
    const { harness, run } = await pending({ approvers: mapped(shared) });
    expect((await answer(harness, run, 'approve', throughAws('ada', arn(shared, 'ada')))).outcome).toBe('complete');
  });
});
