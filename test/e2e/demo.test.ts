import { execFile, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { canaries } from '../../functions/demo/harness/harness.ts';
import { prices } from '../../functions/demo/output/prices.ts';
import type { ChapterResult } from '../../functions/demo/output/result.ts';
import { latestChecks } from '../../infra/simulator/github/checks.ts';
import type { SimState } from '../../infra/simulator/registry/state.ts';
import type { LoggedRequest } from '../../infra/simulator/wire/log.ts';
import { uiClient } from '../support/ui/client.ts';
import {
  bucketOf,
  bundles,
  cloudOf,
  type DemoProcess,
  depthsOf,
  messagesOf,
  requestsOf,
  type StoredVersion,
  startDemo,
  type TableItem,
  tableOf,
} from './demo-process.ts';

const program = new URL('../../functions/demo/start.ts', import.meta.url).pathname;

let demo: DemoProcess;
let items: TableItem[];
let versions: StoredVersion[];
let cloud: SimState;
let requests: LoggedRequest[];
beforeAll(async () => {
  demo = await startDemo();
  const { kept } = demo.document;
  [items, versions, cloud, requests] = await Promise.all([
    tableOf(kept),
    bucketOf(kept),
    cloudOf(kept),
    requestsOf(kept),
  ]);
});
afterAll(() => demo?.process.kill('SIGKILL'));

const of = (prefix: string): TableItem[] => items.filter((item) => item.sk.startsWith(prefix));
const runs = (): TableItem[] => of('META').filter((item) => item['item'] === 'run');
const playground = (): number => demo.document.kept.pullRequest;
/** Whether Terraform or OpenTofu was available for the stack chapter. */
const hasStack = (): boolean => demo.document.untold.length === 0;
const isWrite = ({ provider, method }: LoggedRequest): boolean =>
  provider !== 'github' && provider !== 'slack' && method !== 'GET';

describe('the demo summary', () => {
  it('lists eighteen passing chapters', () => {
    const { ok, chapters, untold } = demo.document;
    expect({
      ok,
      chapters: [...chapters.map(({ name, ok }) => [name, ok]), ...untold.map(({ name }) => [name, true])],
    }).toEqual({
      ok: true,
      chapters: [
        'opening',
        'again',
        'unchanged',
        'console',
        'deployment',
        'neighbour',
        'refusal',
        'takeover',
        'closing',
        'production',
        'moved',
        'review',
        'rule',
        'rollback',
        'promotion',
        'drift',
        'stack',
        'sharing',
      ].map((name) => [name, true]),
    });
    expect(untold.filter(({ name }) => name !== 'stack')).toEqual([]);
  });

  it('counts the provider writes that the fakes have in their log', () => {
    const { chapters, total } = demo.document;
    const counted = chapters.map(({ name, log: [after, last] }) => [
      name,
      requests.filter((one) => isWrite(one) && one.at > after && one.at <= last).length,
    ]);
    expect(counted).toEqual(chapters.map(({ name, providerWrites }) => [name, providerWrites]));
    expect(total.providerWrites).toBe(counted.reduce((sum, [, writes]) => sum + Number(writes), 0));
  });

  it('matches each run’s outcome in the table', () => {
    const ends = (id: string) =>
      of('LOG#')
        .filter((item) => item.pk === `RUN#${id}` && item['event'] === 'settled')
        .map((item) => item['detail']);
    for (const run of demo.document.chapters.flatMap((chapter) => chapter.runs))
      expect(ends(run.id), run.id).toContain(run.status);
  });

  it('writes nothing at a provider for a second delivery, a commit without a change, or an edited console', () => {
    const writes = Object.fromEntries(demo.document.chapters.map((chapter) => [chapter.name, chapter.providerWrites]));
    expect([writes['again'], writes['unchanged'], writes['console']]).toEqual([0, 0, 0]);
  });

  it('adds up its AWS requests, and prices them from the list', () => {
    const { chapters, total, cost } = demo.document;
    const together: Record<string, number> = {};
    for (const { aws } of chapters)
      for (const [operation, n] of Object.entries(aws.byOperation))
        together[operation] = (together[operation] ?? 0) + n;
    expect(total.aws.byOperation).toEqual(together);
    const sumOf = (pattern: RegExp) =>
      Object.entries(together).reduce((sum, [operation, n]) => sum + (pattern.test(operation) ? n : 0), 0);
    const { tableWrite, tableRead, objectPut, objectGet, queue, secret, event, invocation, webhook, transition } =
      prices;
    const dollars =
      sumOf(/^dynamodb\.(Put|Update|Delete)Item$/) * tableWrite +
      sumOf(/^dynamodb\.(GetItem|Query)$/) * tableRead +
      sumOf(/^s3\.(Put|List)/) * objectPut +
      sumOf(/^s3\.(Get|Head)/) * objectGet +
      sumOf(/^sqs\./) * queue +
      sumOf(/GetSecretValue$/) * secret +
      sumOf(/PutEvents$/) * event +
      sumOf(/^lambda\./) * invocation +
      sumOf(/^apigateway\./) * webhook +
      sumOf(/^states\./) * transition;
    expect(cost.dollars).toBeCloseTo(dollars, 12);
  });

  it('counts at least the objects and webhooks that can be observed', () => {
    const { byOperation } = demo.document.total.aws;
    const own = new Set(demo.document.chapters.flatMap(({ runs }) => runs.map((run) => run.id)));
    const readable = versions.filter(({ body }) => body.startsWith('{'));
    const stored = readable.filter(({ body }) => own.has((JSON.parse(body) as { run?: string }).run ?? ''));
    expect(byOperation['s3.PutObject']).toBeGreaterThanOrEqual(stored.length);
    expect(stored.length).toBeGreaterThan(12);
    const heard = requests.filter((one) => one.provider === 'github').length;
    expect(heard).toBeGreaterThan(0);
    expect(byOperation['apigateway.Request']).toBe(webhooksOf(demo.document.chapters));
  });
});

/** The number of webhooks, clicks and CLI requests that these chapters send. */
const webhooksOf = (chapters: readonly ChapterResult[]): number => {
  const delivered: Record<string, number> = {
    opening: 1,
    again: 1,
    unchanged: 1,
    console: 1,
    deployment: 3,
    neighbour: 1,
    refusal: 1,
    takeover: 2,
    closing: 2,
    production: 5,
    moved: 7,
    review: 4,
    rule: 1,
    rollback: 7,
    promotion: 3,
    drift: 2,
    stack: 4,
    sharing: 4,
  };
  return chapters.reduce((sum, { name }) => sum + (delivered[name] ?? 0), 0);
};

describe('after the demo', () => {
  it('all leases are released', () => {
    const leases = of('LEASE').filter((item) => item.pk.startsWith('SCOPE#'));
    expect(leases).toHaveLength(9);
    expect(leases.filter((item) => item['released'] !== true || item['sealedAt'] !== item['fence'])).toEqual([]);
  });

  it('every run is done, except the two left for the user', () => {
    const open = runs().filter((run) => run['phase'] !== 'done');
    expect(open.map((run) => `${run['scope']} ${run['phase']}`).sort()).toEqual([
      'main awaiting',
      `pr-${playground()} waiting`,
    ]);
  });

  it('every scope has an unbroken receipt chain', () => {
    const keys = [...new Set(versions.map(({ key }) => key).filter((key) => key.endsWith('/latest.json')))];
    expect(keys).toHaveLength(9);
    for (const key of keys) {
      const bodies = versions.filter((version) => version.key === key).map(({ body }) => body);
      const digests = bodies.map((body) => createHash('sha256').update(body).digest('hex'));
      expect(bodies.map((body) => (JSON.parse(body) as { previous: string | null }).previous)).toEqual([
        null,
        ...digests.slice(0, -1),
      ]);
    }
  });

  it('the dead-letter queues are empty', async () => {
    const dead = Object.entries(await depthsOf(demo.document.kept)).filter(([name]) => name.includes('Dead'));
    expect(dead.map(([, depth]) => depth)).toEqual([0, 0]);
  });

  it('the ledger holds only production, staging and the open pull request', () => {
    const held = of('LEDGER#').flatMap((item) =>
      (item['entries'] as { key: string; createdBy: string }[]).map((entry) => ({
        scope: item.pk.split('%23').at(-1)?.split('#').at(-1),
        ...entry,
      })),
    );
    const resources = held.filter(({ key }) => !key.startsWith('command:'));
    expect(held.length - resources.length, 'the migration and the smoke test').toBe(2);
    expect(resources.map(({ scope, key, createdBy }) => [scope, key, createdBy]).sort()).toEqual(
      [
        [`pr-${playground()}`, `branch:lockkeeper/preview/pr-${playground()}`, 'lockkeeper'],
        ...['CHECKOUT_MODE', 'DATABASE_URL', 'STRIPE_KEY'].map((name) => [
          `pr-${playground()}`,
          `env:preview:playground:${name}`,
          'lockkeeper',
        ]),
        [`pr-${playground()}`, 'redirect:https://storefront.acme.example/sso-callback', 'adopted'],
        ...['BANNER', 'CHECKOUT_MODE', 'STRIPE_KEY'].map((name) => ['main', `env:production:*:${name}`, 'lockkeeper']),
        ['main', 'branch:coupons', 'lockkeeper'],
        ['main', 'branch:reports', 'lockkeeper'],
        ['main', 'env:preview:staging:BANNER', 'lockkeeper'],
        ...approvedRedirects.map((url) => ['main', `redirect:${url}`, 'lockkeeper']),
        ...(hasStack() ? ['env:production:*:ORDERS_QUEUE', 'infra'] : []).map((key) => ['main', key, 'lockkeeper']),
      ].sort(),
    );
    expect(of('CLAIM')).toHaveLength(resources.length);
  });

  it('the providers hold only seeded, production, staging and playground resources', () => {
    const [vercel] = cloud.vercel.projects;
    expect(cloud.neon.projects[0]?.branches.map((branch) => branch.name)).toEqual([
      'main',
      'coupons',
      'reports',
      `lockkeeper/preview/pr-${playground()}`,
    ]);
    expect(vercel?.variables.map((variable) => [variable.key, variable.gitBranch]).sort()).toEqual([
      ['BANNER', undefined],
      ['BANNER', 'staging'],
      ['CHECKOUT_MODE', undefined],
      ['CHECKOUT_MODE', 'playground'],
      ['DATABASE_URL', 'playground'],
      ['NEXT_PUBLIC_SITE_NAME', undefined],
      ...(hasStack() ? [['ORDERS_QUEUE', undefined]] : []),
      ['STRIPE_KEY', undefined],
      ['STRIPE_KEY', 'playground'],
    ]);
    expect(cloud.clerk.redirects.map((redirect) => redirect.url)).toEqual([
      'https://storefront.acme.example/sso-callback',
      ...approvedRedirects,
    ]);
  });

  it('GitHub has no duplicate comments or check runs', () => {
    const [repository] = cloud.github.repositories;
    expect(repository?.issues).toHaveLength(1);
    // #3 to #5 have a comment for preview and one for production. An approver wrote the third on #4 and #5.
    expect(repository?.comments.map((comment) => comment.issue).sort()).toEqual(
      [1, 2, 3, 3, 4, 4, 4, 5, 5, 5, 7, playground()].sort(),
    );
    const commits = new Set(runs().map((run) => String(run['commit'])));
    const all = latestChecks(repository?.checks);
    const staging = all.map(({ name }) => name).filter((name) => name.includes('staging'));
    expect(staging).toEqual(['lockkeeper / staging', 'lockkeeper / staging', 'lockkeeper / staging · verify']);
    expect(all.filter(({ name }) => name.endsWith(' rollback'))).toHaveLength(1);
    const own = all.filter(({ name }) => !/ (?:after merge|rollback)$/.test(name) && !staging.includes(name));
    const isTicked = ({ name }: { name: string }) => /(?:repair|apply)$/.test(name);
    expect(own?.filter(isTicked)).toHaveLength(hasStack() ? 2 : 1);
    expect(
      own
        ?.filter((check) => !isTicked(check))
        .map((check) => check.sha)
        .sort(),
    ).toEqual([...commits].sort());
    const waiting = runs().filter((run) => run['phase'] === 'waiting');
    expect(repository?.checks.filter((check) => check.status !== 'completed').map((check) => check.externalId)).toEqual(
      waiting.map((run) => run['id']),
    );
  });

  it('no secret appears anywhere, in any encoding', () => {
    const { out, err } = demo.printed();
    const sinks: Record<string, readonly string[]> = {
      table: items.map((item) =>
        JSON.stringify(item, (_key, value: unknown) => (value instanceof Set ? [...value] : value)),
      ),
      bucket: versions.map(({ body }) => body),
      github: requests.filter((one) => one.provider === 'github').map((one) => `${one.path} ${one.query} ${one.body}`),
      messages: messagesOf(demo.document.kept),
      'functions’ log': [readFileSync(demo.document.kept.functionsLog, 'utf8')],
      'standard output': [out],
      'standard error': [err],
    };
    for (const [sink, texts] of Object.entries(sinks).filter(([name]) => name !== 'standard error'))
      expect(texts.join('').length, sink).toBeGreaterThan(100);
    const secrets = [...Object.values(canaries), ...connectionStrings()];
    expect(secrets.length).toBeGreaterThan(Object.keys(canaries).length + 3);
    const found = Object.entries(sinks).flatMap(([sink, texts]) =>
      secrets.flatMap((secret, at) =>
        spellings(secret)
          .filter((spelling) => texts.some((text) => text.includes(spelling)))
          .map((spelling) => [sink, at, spelling]),
      ),
    );
    expect(found).toEqual([]);
  });
});

const approvedRedirects = ['https://shop.acme.example/sso-callback', 'https://wallet.acme.example/sso-callback'];

/** Every connection string that Vercel was ever sent, and the password in it. */
function connectionStrings(): string[] {
  const sent = requests
    .filter((one) => one.provider === 'vercel')
    .flatMap((one) => one.body.match(/postgres(?:ql)?:\/\/[^"\\]+/g) ?? []);
  return [...new Set(sent)].flatMap((url) => [url, new URL(url).password]);
}

/** Plain, URL-encoded, hex, and base64 at each alignment. */
function spellings(secret: string): string[] {
  const base64 = [0, 1, 2].map((before) => {
    const whole = Buffer.from('\0'.repeat(before) + secret)
      .toString('base64url')
      .slice(Math.ceil((before * 8) / 6));
    return whole.slice(0, Math.floor((secret.length * 8) / 6) - 1);
  });
  const standard = base64.map((text) => text.replaceAll('-', '+').replaceAll('_', '/'));
  return [
    ...new Set([secret, encodeURIComponent(secret), Buffer.from(secret).toString('hex'), ...base64, ...standard]),
  ];
}

/** A folder with a small `curl`, for machines that have none: it comes last in the path. */
function curlStandIn(): string {
  const folder = mkdtempSync(join(tmpdir(), 'curl-'));
  const source = `#!${process.execPath}
const { readFileSync } = require('node:fs');
const args = process.argv.slice(2);
const after = (flag) => args.flatMap((arg, at) => (args[at - 1] === flag ? [arg] : []));
const headers = after('-H').map((header) => header.split(': '));
const [file] = after('--data-binary');
const body = file ? readFileSync(file.slice(1)) : after('-d')[0];
const url = args.find((arg) => arg.startsWith('http'));
fetch(url, { method: after('-X')[0] ?? 'GET', headers, body }).then((answer) => answer.text()).then((text) => process.stdout.write(text));
`;
  writeFileSync(join(folder, 'curl'), source, { mode: 0o755 });
  return folder;
}

describe('--keep', () => {
  const run = promisify(execFile);
  const PATH = [process.env['PATH'], curlStandIn(), dirname(process.execPath)].join(':');
  const paste = async (what: RegExp): Promise<string> => {
    const command = demo.document.kept.tries.find((one) => what.test(one.what))?.command ?? 'false';
    return (await run('sh', ['-c', command], { env: { ...process.env, PATH } })).stdout;
  };

  it('prints the address of a console that shows the playground', async () => {
    const { scopes } = await uiClient(demo.document.kept.console).get('overview');
    expect(scopes.map(({ scope }) => scope)).toContain(`pr-${demo.document.kept.pullRequest}`);
  });

  it('prints example commands that work', async () => {
    expect(JSON.parse(await paste(/redeliver/))).toMatchObject({ status: 202 });
    expect(JSON.parse(await paste(/edit a value/))).toHaveProperty('id');
    expect(await paste(/read its comment/)).not.toContain('DRIFT_CHANGED');
    await paste(/new delivery id/);
    await expect.poll(() => paste(/read its comment/)).toContain('DRIFT_CHANGED');
  });

  it('leaves a plan that can be approved in the console', async () => {
    const { get, post } = uiClient(demo.document.kept.console);
    const [{ digest } = expect.fail('no plan is waiting')] = (await get('overview')).approvals;
    expect(await post('approve', { digest })).toMatchObject({ tone: 'good' });
  });

  it('printed one JSON document and nothing else, and ends cleanly at Ctrl-C', async () => {
    const code = await demo.interrupt();
    expect(code).toBe(0);
    expect(JSON.parse(demo.printed().out)).toEqual(demo.document);
    expect(demo.printed().err).toBe('');
    await expect(fetch(demo.document.kept.control)).rejects.toThrow();
  });
});

describe('npm start', () => {
  const start = (...flags: string[]) => spawnSync(process.execPath, [program, ...flags], { encoding: 'utf8' });

  it('prints every step with --verbose, as plain text if stdout is not a terminal', () => {
    const { status, stdout, stderr } = start('--verbose', '--chapter', 'again', ...bundles);
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    expect(stdout).toMatch(/1\/2 {2}A pull request opens\n {4}• .+\n {4}→ .+/);
    expect(stdout).toMatch(/total .+\n/);
    expect(stdout).not.toContain('\x1b');
    expect(stdout).not.toContain('"level"');
  });

  it.each([['--jsn'], ['extra'], ['--chapter', 'nowhere'], ['--bundles', 'nowhere']])(
    'rejects %s with exit code 2 and usage',
    (...flags) => {
      const { status, stdout, stderr } = start(...flags);
      expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
      expect(stderr).toMatch(/^USAGE: .+\n\nnpm start -- \[options\]/);
    },
  );

  it('prints help', () => {
    const { status, stdout } = start('--help');
    expect(status).toBe(0);
    expect(stdout).toContain('--keep');
  });
});
