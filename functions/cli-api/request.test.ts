import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LockkeeperError } from '../../shared/errors/error.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { readDecisions } from '../../shared/store/approvals/decision.ts';
import { readLog } from '../../shared/store/runs/run-log.ts';
import { commandKey } from '../../shared/table/keys.ts';
import {
  answer,
  configureApprovers,
  principalOf,
  putPolicy,
  runAwaitingApproval,
} from '../../test/support/harness/approvals.ts';
import { postAs, stackAs } from '../../test/support/harness/cli-api.ts';
import { createHarness, type Harness, repository } from '../../test/support/harness/harness.ts';
import { approvalRequestOf } from '../../test/support/harness/stored-run.ts';
import type { Post } from '../cli/backends/remote/api.ts';
import { sendWithdrawal } from '../cli/backends/remote/decisions.ts';
import { githubDeadlineMs } from './decision.ts';
import { handleRequest } from './request.ts';

const [ada, bob, eve] = [principalOf('ada'), principalOf('bob'), principalOf('eve')];
const requestId = 'A'.repeat(26);
const canary = 'canary-in-a-request-4711';

let harness: Harness;
let run: Run;
let question: { run: string; q: number; digest: string };
beforeEach(async () => {
  harness = createHarness('installation');
  harness.code.repository = { id: repository.id, defaultBranch: 'main' };
  configureApprovers(harness, ['ada', 'bob'], ['ada', 'bob'], 2);
  run = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }]);
  question = { run: run.id, q: approvalRequestOf(run).q, digest: approvalRequestOf(run).digest };
});
afterEach(() => void vi.useRealTimers());

const api = (principal: string) => stackAs(harness.world(), principal).api;
const approval = (id = requestId) => ({ action: 'approve', requestId: id, ...question }) as const;
const cancel = () =>
  ({
    requestId,
    intent: 'cancel',
    again: run.id,
    owner: repository.owner,
    name: repository.name,
    path: run.plan.path,
    environment: 'production',
    branch: 'main',
    commit: run.commit,
    reconcile: false,
  }) as const;
const decisions = async () =>
  (await readDecisions(harness.memory.table, question)).map(({ verdict, person }) => `${verdict} by ${person.name}`);
const logged = async (name: string) =>
  (await readLog(harness.memory, run.id)).filter(({ event }) => event === name).map(({ detail }) => detail);
const settled = () => harness.quiet().then(() => harness.run(run.id));

it('stores a partial apply in a format that older versions refuse, and takes no selection for a removal', async () => {
  const { again: _again, ...request } = { ...cancel(), selection: { only: ['a'] } };
  await expect(api(ada).run({ ...request, intent: 'destroy' })).rejects.toThrow('requires the plan or apply intent');
  await api(ada).run({ ...request, intent: 'apply' });
  expect(await harness.memory.table.get(commandKey(`command:${requestId}`))).toMatchObject({ format: 6 });
});

describe('the caller', () => {
  it('counts once however often they approve, and a second person completes the approval', async () => {
    await api(ada).decide(approval());
    await api(ada).decide(approval('B'.repeat(26)));
    expect(await settled()).toMatchObject({ phase: 'awaiting', approval: { partial: { by: ['ada'] } } });
    await api(bob).decide(approval());
    expect((await settled()).outcome).toBe('complete');
    expect(await logged('decided')).toEqual(['approve by ada', 'approve by bob']);
  });

  it('cannot name somebody else in the request [SEC-97]', async () => {
    const before = harness.memory.items();
    for (const claim of [
      { person: { name: 'bob', principal: bob } },
      { principal: bob },
      { requestContext: { authorizer: { iam: { userArn: bob } } } },
    ]) {
      await expect(api(ada).decide({ ...approval(), ...claim })).rejects.toMatchObject({ code: 'USAGE' });
      await expect(api(ada).run({ ...cancel(), ...claim })).rejects.toMatchObject({ code: 'USAGE' });
    }
    expect(harness.memory.items()).toEqual(before);
  });

  it('cannot replace or withdraw another person’s rejection [SEC-98]', async () => {
    await api(bob).decide({ ...approval(), action: 'reject' });
    await expect(
      sendWithdrawal(stackAs(harness.world(), ada), repository.id, question.digest, 'bob'),
    ).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await api(ada).decide(approval());
    expect((await settled()).outcome).toBe('rejected');
  });

  it.each([{}, { authorizer: {} }, { authorizer: { iam: { userArn: null } } }])(
    'is refused without an IAM identity: %j',
    async (requestContext) => {
      const event = {
        routeKey: 'POST /cli/decide',
        body: JSON.stringify(approval()),
        isBase64Encoded: false,
        requestContext,
      };
      expect((await handleRequest(harness.world(), event)).statusCode).toBe(403);
      expect(await decisions()).toEqual([]);
    },
  );

  it('is mapped by the current policy', async () => {
    await expect(api(eve).decide(approval())).rejects.toMatchObject({ code: 'APPROVER_NOT_A_PERSON' });
    configureApprovers(harness, ['eve'], ['eve', 'bob'], 2);
    await api(eve).decide(approval());
    await expect(api(ada).decide(approval())).rejects.toMatchObject({ code: 'APPROVER_NOT_A_PERSON' });
    expect(await decisions()).toEqual(['approve by eve']);
  });

  it.each([
    ['fails', () => Promise.reject(new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'GitHub is down' }))],
    ['hangs', () => new Promise<never>(() => undefined)],
  ])('is mapped by the stored policy while GitHub %s', async (_, defaultTip) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const world = harness.world();
    const asked = Promise.withResolvers<void>();
    const codeHost = { ...world.codeHost, defaultTip: () => Promise.resolve(asked.resolve()).then(defaultTip) };
    const sent = stackAs({ ...world, codeHost }, ada).api.decide(approval());
    await asked.promise;
    await vi.advanceTimersByTimeAsync(githubDeadlineMs);
    expect(await sent).toMatchObject({ decision: { person: { name: 'ada', principal: ada } } });
  });

  it('of a command is authorised by the controller', async () => {
    await api(eve).run(cancel());
    expect((await settled()).phase).toBe('awaiting');
    expect(await harness.memory.table.get(commandKey(`command:${requestId}`))).toMatchObject({
      person: { principal: eve },
      problem: { code: 'APPROVER_NOT_A_PERSON' },
    });
    await api(ada).run({ ...cancel(), requestId: 'B'.repeat(26) });
    expect((await settled()).phase).toBe('done');
    expect(await logged('cancelled')).toEqual([expect.stringContaining('ada')]);
  });

  it('cannot use a colleague’s session name to replace or withdraw their approval', async () => {
    const session = (name: string) => `arn:aws:sts::123456789012:assumed-role/operators/${name}`;
    const approvers = ['ada', 'bob'].map((github) => ({ github, aws: session(github) }));
    putPolicy(harness, JSON.stringify({ version: 1, environments: { production: { approvers, required: 2 } } }));
    harness.code.people.set('bob', 'write');
    await answer(harness, run, 'approve', { name: 'bob', through: 'github', via: 'comment' });
    for (const request of [approval(), { action: 'withdraw', ...question } as const])
      await expect(api(session('bob')).decide(request)).rejects.toMatchObject({ code: 'NOT_AN_APPROVER' });
    expect(await readDecisions(harness.memory.table, question)).toMatchObject([{ person: { through: 'github' } }]);
  });
});

describe('a bad request', () => {
  it('cannot decide on the run route, or run on the decide route [SEC-99]', async () => {
    const post = postAs(harness.world(), ada);
    const responses = [await post('run', JSON.stringify(approval())), await post('decide', JSON.stringify(cancel()))];
    expect(responses).toMatchObject([{ statusCode: 400 }, { statusCode: 400 }]);
    expect([(await settled()).phase, await decisions()]).toEqual(['awaiting', []]);
  });

  it('is refused without a write and without being quoted', async () => {
    const before = harness.memory.items();
    const changes = [
      { intent: canary },
      { [canary]: 1 },
      { owner: '../x' },
      { intent: 'freeze' },
      { status: 'done' },
      { recreate: Array(20_000).fill(canary) },
    ];
    for (const body of [
      '',
      'null',
      '[]',
      canary,
      ...changes.map((change) => JSON.stringify({ ...cancel(), ...change })),
    ]) {
      const response = await postAs(harness.world(), ada)('run', body);
      expect(response.statusCode).toBe(400);
      expect(JSON.stringify([response, harness.logged])).not.toContain(canary);
    }
    expect(harness.memory.items()).toEqual(before);
  });

  it.each([{ q: 2 }, { digest: 'f'.repeat(64) }, { run: 'unknown' }])(
    'cannot approve what is not pending: %j',
    async (change) => {
      await expect(api(ada).decide({ ...approval(), ...change })).rejects.toMatchObject({ code: 'QUESTION_UNKNOWN' });
    },
  );

  it('cannot reuse the id of another command', async () => {
    await api(ada).run(cancel());
    await expect(api(bob).run(cancel())).rejects.toMatchObject({ code: 'USAGE' });
    await expect(api(ada).run({ ...cancel(), intent: 'undo' })).rejects.toMatchObject({ code: 'USAGE' });
  });
});

it('masks secrets in a failure that it returns', async () => {
  const world = harness.world();
  world.redactor.register(canary);
  harness.queues.faults.fail(
    () => true,
    new LockkeeperError({ code: 'STORE_UNREACHABLE', message: `refused ${canary}`, hint: canary }),
  );
  const response = await postAs(world, ada)('run', JSON.stringify(cancel()));
  expect(response.statusCode).toBe(503);
  expect(JSON.stringify([response, harness.logged])).not.toContain(canary);
});

const isWrite = ({ op }: { op: string }): boolean => op === 'write';
describe.each<[string, () => void]>([
  ['nothing else', () => undefined],
  ['the table’s answer is lost', () => harness.memory.faults.loseResponse(isWrite)],
  ['the function crashes before it writes', () => harness.memory.faults.fail(isWrite, new Error('crash'))],
  ['the function crashes before it queues', () => harness.queues.faults.fail(() => true, new Error('crash'))],
])('when the first response is lost and %s', (_, plantFault) => {
  function unreliable() {
    plantFault();
    let attempts = 0;
    const post: Post = async (route, body) => {
      const response = postAs(harness.world(), ada)(route, body);
      return ++attempts > 1 ? response : Promise.allSettled([response]).then(() => ({ statusCode: 0, body: 'lost' }));
    };
    return stackAs(harness.world(), ada, post);
  }

  it('a command is carried out once', async () => {
    await unreliable().api.run(cancel());
    await harness.quiet();
    expect(harness.memory.items().filter(({ sk }) => sk === 'COMMAND')).toMatchObject([
      { status: 'done', run: run.id },
    ]);
  });

  it('an approval is counted and logged once', async () => {
    await unreliable().api.decide(approval());
    expect([(await settled()).approval.partial?.by, await logged('decided')]).toEqual([['ada'], ['approve by ada']]);
  });

  it('a withdrawal takes effect and is logged once', async () => {
    await api(ada).decide(approval());
    await sendWithdrawal(unreliable(), repository.id, question.digest, 'ada');
    expect([await decisions(), await logged('withdrawn')]).toEqual([[], ['by ada']]);
  });
});

it('lets no late duplicate undo what the person did afterwards', async () => {
  const withdrawal = {
    action: 'withdraw',
    decidedAt: new Date(harness.clock.now()).toISOString(),
    ...question,
  } as const;
  await api(ada).decide(approval());
  await api(ada).decide(withdrawal);
  harness.clock.advance(1000);
  await expect(api(ada).decide(approval())).rejects.toMatchObject({ code: 'ALREADY_DECIDED' });
  await api(ada).decide({ ...approval('B'.repeat(26)), action: 'reject' });
  await expect(api(ada).decide(withdrawal)).rejects.toMatchObject({ code: 'TOO_LATE' });
  expect(await decisions()).toEqual(['reject by ada']);
  await sendWithdrawal(stackAs(harness.world(), ada), repository.id, question.digest, 'ada');
  expect(await logged('withdrawn')).toEqual(['by ada', 'by ada']);
});
