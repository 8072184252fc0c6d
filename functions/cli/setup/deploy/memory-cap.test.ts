import type { StackEvent } from '@aws-sdk/client-cloudformation';
import { expect, it } from 'vitest';
import { type SetupPackages, setupDescription } from '../../../../infra/constructs/settings.ts';
import type { CfnStack } from '../../backends/remote/outputs.ts';
import type { Account } from '../account/account.ts';
import { testSession } from '../session/session.fixture.ts';
import type { SetupInput } from '../session/session.ts';
import { type Deployment, deploy } from './deploy.ts';

const plain = {
  template: { Resources: { Key: { Type: 'AWS::SecretsManager::Secret', Properties: { Name: 'key' } } } },
  assets: {},
};
const packaged: SetupPackages = { ...plain, withConsole: plain };
const outputs = { Version: '0.9.0', WebhookSecretName: 'lockkeeper/github-webhook' };

const refusal = (cap: number): Partial<StackEvent> => ({
  LogicalResourceId: 'Controller',
  ResourceStatus: 'CREATE_FAILED',
  ResourceStatusReason: `Resource handler returned message: "'MemorySize' value failed to satisfy constraint: Member must have value less than or equal to ${cap} (Service: Lambda, Status Code: 400)"`,
});

/** An account in which Lambda refuses functions above `cap`. A rollback keeps the table, and frees the key's name late. */
class CappedAccount {
  cap: number;
  stack: CfnStack | undefined;
  events: Partial<StackEvent>[] = [];
  readonly tables = new Set<string>();
  readonly writes: string[] = [];
  notes = '';
  /** The number of the write that takes effect, but whose answer never arrives. */
  lostAnswer = 0;
  mayDeleteTables = true;
  private readsUntilKeyIsFree = 0;
  private hash = '';

  constructor(cap: number) {
    this.cap = cap;
  }

  get memory(): string | undefined {
    return this.stack?.parameters['MaxFunctionMemory'];
  }

  async setup(input: Partial<SetupInput> = {}): Promise<Deployment> {
    const session = testSession({ yes: true, repositories: 'acme/*', ...input });
    this.readsUntilKeyIsFree = 0;
    try {
      return await deploy(session, this.account(), packaged);
    } finally {
      this.notes = session.notes.join('\n');
    }
  }

  private wrote(what: string): void {
    if (this.writes.push(what) === this.lostAnswer) throw new Error('socket hang up');
  }

  private start(action: string, given: Readonly<Record<string, string>>): void {
    const parameters = { MaxFunctionMemory: '2048', ...given };
    const fits = Number(parameters.MaxFunctionMemory) <= this.cap;
    const deployed = { description: setupDescription, parameters, outputs: { ...outputs, TemplateHash: this.hash } };
    this.events = fits ? [] : [refusal(this.cap)];
    if (action === 'update' && this.stack) {
      this.stack = fits
        ? { ...deployed, status: 'UPDATE_COMPLETE' }
        : { ...this.stack, status: 'UPDATE_ROLLBACK_COMPLETE' };
    } else {
      if (this.stack || this.readsUntilKeyIsFree > 0) throw new Error('a name is taken');
      const table = `table-${this.writes.length}`;
      this.tables.add(table);
      this.stack = fits
        ? { ...deployed, status: 'CREATE_COMPLETE' }
        : { ...deployed, outputs: {}, status: 'ROLLBACK_COMPLETE' };
      if (!fits)
        this.events.push({
          ResourceType: 'AWS::DynamoDB::Table',
          ResourceStatus: 'DELETE_SKIPPED',
          PhysicalResourceId: table,
        });
      this.readsUntilKeyIsFree = fits ? 0 : 2;
    }
    this.wrote(`${action} ${parameters.MaxFunctionMemory}`);
  }

  private account(): Account {
    return {
      probes: { cfnStack: async () => this.stack, concurrency: async () => 10, buildQuota: async () => 5 },
      bucket: {
        name: 'code',
        ensureExists: async () => undefined,
        upload: async (key: string) => {
          this.hash = key.replace('.json', '');
          return 'url';
        },
      },
      data: {
        delete: async ({ id }: { id: string }) => {
          if (!this.mayDeleteTables) throw Object.assign(new Error('denied'), { name: 'AccessDeniedException' });
          this.tables.delete(id);
          this.wrote('delete table');
        },
      },
      secretExists: async () => this.readsUntilKeyIsFree-- > 0,
      events: async () => this.events,
      startDeployment: async (...[action, , , parameters]: Parameters<Account['startDeployment']>) =>
        this.start(action, parameters),
      deleteStack: async () => {
        this.stack = undefined;
        this.wrote('delete stack');
      },
    } as unknown as Account;
  }
}

it.each([
  [512, ['create 2048', 'delete table', 'delete stack', 'create 512']],
  [1536, ['create 2048', 'delete table', 'delete stack', 'create 1024']],
  [3008, ['create 2048']],
])('a first deployment finishes by itself under a cap of %i MB, and a repeat changes nothing', async (cap, writes) => {
  const aws = new CappedAccount(cap);
  expect(await aws.setup()).toMatchObject({ action: 'create', installed: { status: 'CREATE_COMPLETE' } });
  expect(aws.notes.includes('ask AWS Support')).toBe(cap < 2048);
  expect(await aws.setup()).toMatchObject({ action: 'none' });
  expect(aws.writes).toEqual(writes);
  expect(aws.tables.size).toBe(1);
});

it('says before it deploys what it will do about a cap, and which quota to request', async () => {
  const aws = new CappedAccount(512);
  await aws.setup({ dryRun: true, console: true });
  expect(aws.writes).toEqual([]);
  expect(aws.notes).toMatch(
    /deploys again with smaller functions.*leaves 4 for .*the console.*L-B99A9384 --desired-value 1001/s,
  );
});

it.each([1, 2, 3, 4])('a repeat finishes after the answer to write %i is lost', async (write) => {
  const aws = new CappedAccount(512);
  aws.lostAnswer = write;
  await aws.setup().catch(() => undefined);
  expect(await aws.setup()).toMatchObject({ installed: { status: 'CREATE_COMPLETE' } });
  expect([aws.memory, aws.tables.size]).toEqual(['512', 1]);
});

it.each([
  [{}, 'create 512'],
  [{ maxFunctionMemory: 3008 }, 'create 2048'],
])('after a rolled-back creation, %j starts with %s', async (input, write) => {
  const aws = new CappedAccount(512);
  aws.lostAnswer = 1;
  await expect(aws.setup()).rejects.toThrow('hang up');
  aws.cap = 3008;
  await aws.setup(input);
  expect(aws.writes.slice(1)).toEqual(['delete table', 'delete stack', write]);
});

it('finishes without permission to delete a table, and names the one that stays', async () => {
  const aws = new CappedAccount(512);
  aws.mayDeleteTables = false;
  await aws.setup();
  expect([aws.memory, aws.tables.size]).toEqual(['512', 2]);
  expect(aws.notes).toContain('left the empty table table-0');
});

it('keeps the flag’s cap on updates, until the flag raises it and the account allows that', async () => {
  const aws = new CappedAccount(512);
  await aws.setup({ maxFunctionMemory: 512 });
  await aws.setup({ repositories: 'acme/api' });
  await expect(aws.setup({ maxFunctionMemory: 2048 })).rejects.toMatchObject({
    problem: {
      hint: expect.stringMatching(/at 512 MB.*AWS Support/),
      next: [{ verb: 'setup', flags: { 'max-function-memory': '512' } }],
    },
  });
  aws.cap = 3008;
  await aws.setup({ maxFunctionMemory: 2048 });
  expect(aws.writes).toEqual(['create 512', 'update 512', 'update 2048', 'update 2048']);
  expect([aws.memory, aws.tables.size]).toEqual(['2048', 1]);
});

it('never shrinks a working installation unasked', async () => {
  const aws = new CappedAccount(3008);
  await aws.setup();
  aws.cap = 512;
  await expect(aws.setup({ console: true, repositories: 'acme/api' })).rejects.toThrow('UPDATE_ROLLBACK_COMPLETE');
  expect(aws.writes).toEqual(['create 2048', 'update 2048']);
});

it('stops under a cap that no function fits', async () => {
  const aws = new CappedAccount(256);
  await expect(aws.setup()).rejects.toMatchObject({ problem: { hint: expect.stringContaining('at least 512 MB') } });
  expect(aws.writes).toEqual(['create 2048']);
});
