import { expect, it } from 'vitest';
import { handleRequest } from '../../../functions/cli-api/request.ts';
import { stackAs } from '../../../test/support/harness/cli-api.ts';
import { commitOf, createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { latestKey } from '../../store/receipts/chain.ts';
import { recordRepository } from '../../store/repositories/known-repository.ts';
import { commandKey, scopePath } from '../../table/keys.ts';
import { findOnCodeHost } from '../requests/find-repository.ts';

const admin = 'arn:aws:iam::111122223333:user/admin';
const lines = [{ id: 'a', things: { x: '1', y: '2' } }];
const successor = { ...repository, id: '9000' };

/** Releases a preview. The repository is then deleted, and a new one takes its name. */
async function replaced(): Promise<Harness> {
  const harness = createHarness('installation');
  await harness.release(7, 'one', lines);
  harness.code.repository = successor;
  await recordRepository(harness.world(), successor);
  return harness;
}

async function retire(harness: Harness, name: string) {
  const world = harness.world();
  const { command } = (await stackAs(world, admin).api.retire({
    requestId: world.ids.fresh().padStart(26, '0'),
    repository: name,
    action: 'destroy',
  })) as {
    command: string;
  };
  await harness.quiet();
  return world.table.get(commandKey(command));
}

it('finds a repository whose name was taken, leaves what the new one uses, and names the caller in the receipt', async () => {
  const harness = await replaced();
  harness.pull(8, 'two', [{ id: 'a', things: { x: '1' } }]);
  const id = await harness.command({
    repository: successor,
    commit: 'two',
    scope: 'pr-8',
    pullRequest: 8,
    branch: 'feat-8',
  });
  await harness.quiet();
  expect(await harness.report(id)).toMatchObject({ status: 'complete', kind: 'apply' });
  expect(await retire(harness, 'acme/storefront')).toMatchObject({ retired: { id: repository.id } });
  expect(harness.provider.names()).toEqual(['x=1']);
  const receipt = await harness
    .world()
    .objects.get(
      latestKey(scopePath({ repository: repository.id, plan: 'main', environment: 'preview', scope: 'pr-7' })),
    );
  expect(JSON.parse(receipt?.body ?? '')).toMatchObject({ kind: 'destroy', pullRequest: 7, triggeredBy: admin });
  expect(await retire(harness, successor.id)).toMatchObject({ problem: { code: 'USAGE' } });
});

it('cannot be requested through the route of ordinary commands', async () => {
  const request = {
    requestId: 'r'.repeat(26),
    owner: 'acme',
    name: 'storefront',
    path: 'p',
    environment: 'e',
    branch: 'b',
    commit: commitOf('one'),
    reconcile: false,
  };
  const event = {
    routeKey: 'POST /cli/run',
    isBase64Encoded: false,
    requestContext: { authorizer: { iam: { userArn: admin } } },
  };
  const status = async (intent: string) =>
    (await handleRequest(createHarness().world(), { ...event, body: JSON.stringify({ ...request, intent }) }))
      .statusCode;
  expect([await status('destroy'), await status('retire')]).toEqual([200, 400]);
});

it('takes a missing App installation for a deleted repository, but no other failure', async () => {
  const world = createHarness().world();
  const failing = (cause: unknown) => ({
    ...world,
    codeHost: {
      ...world.codeHost,
      repository: () => Promise.reject(new LockkeeperError({ code: 'CODE_HOST', message: 'failed' }, { cause })),
    },
  });
  expect(
    await findOnCodeHost(failing(new LockkeeperError({ code: 'PROVIDER_NOT_FOUND', message: '404' })), repository),
  ).toBeUndefined();
  await expect(findOnCodeHost(failing(new Error('not JSON')), repository)).rejects.toThrow('failed');
});
