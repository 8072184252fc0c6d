import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { anyReader } from '../../../../../shared/advice/reader.ts';
import { problemSentences } from '../../../../../shared/advice/sentences.ts';
import { problemOf } from '../../../../../shared/errors/error.ts';
import { fakeNetwork } from '../../../../../test/support/network/fake-network.ts';
import { networkOf, policyWith, type RunFacts, runOf } from './network.fixture.ts';

const vault = { host: 'vault.test:8200', addresses: ['10.20.0.0/16', 'fd12::/64'] };

function setUp(files: Record<string, string> = policyWith({ production: [vault] })) {
  const wire = fakeNetwork('10.20.0.5');
  const network = networkOf(files, wire);
  /** Returns `sent`, or the refusal with its hint. */
  const call = (run: RunFacts = {}, url = 'https://vault.test:8200/v1'): Promise<string> =>
    network
      .fetchFor(runOf(run))(url)
      .then(
        () => 'sent',
        (error: unknown) => problemSentences(problemOf(error), anyReader),
      );
  return { wire, call, files };
}

describe('a private host', () => {
  it('needs all of its addresses in range, at each connection [SEC-760]', async () => {
    const { wire, call } = setUp();
    wire.addresses = ['10.20.0.5', 'fd12::5'];
    expect(await call()).toBe('sent');
    for (const other of ['10.21.0.5', '127.0.0.1', '8.8.8.8', 'fd13::5']) {
      wire.addresses = ['10.20.0.5', other];
      expect(await call()).toContain(`resolves to \`${other}\`, but the policy allows only`);
    }
    expect(wire.reached).toEqual(['10.20.0.5', 'fd12::5']);
  });

  it.each([
    'https://vault.test',
    'http://vault.test',
    'https://a.vault.test:8200',
    'https://10.20.0.5:8200',
    'https://[fd12::5]',
  ])('does not open %s, whose refusal gives the entry that does', async (url) => {
    const { wire, call } = setUp();
    const [, entry = ''] =
      /add `(.*)` to the list `environments.production.private_hosts`/.exec(await call({}, url)) ?? [];
    expect(wire.reached).toEqual([]);
    expect(await setUp(policyWith({ production: [parse(entry)] })).call({}, url)).toBe('sent');
  });

  it('without a port is open only on 443', async () => {
    const { call } = setUp(policyWith({ production: [{ ...vault, host: 'vault.test' }] }));
    expect(await call({}, 'https://VAULT.test.:443')).toBe('sent');
    expect(await call({}, 'http://vault.test')).toContain('"vault.test:80"');
  });

  it.each([
    ...['169.254.169.254', '169.254.170.2', '168.63.129.16', '100.100.100.200', '192.0.0.192', '0.0.0.0', '::'],
    ...['fd00:ec2::254', 'FD00:EC2:0::23', 'fd20:ce::254', 'fd00:c1::a9fe:a9fe', 'fd00:a9fe:a9fe::1', 'fd00:42::42'],
    ...['fe80::1', 'fe80::1%eth0', '::ffff:169.254.169.254', '::ffff:0:a9fe:a9fe', '::a9fe:a9fe', '2002:a9fe:a9fe::'],
    ...[
      '64:ff9b::a9fe:a9fe',
      '64:ff9b:1::6464:64c8',
      'fd64::169.254.169.254',
      'fd64::a9:fea9:fe00:0',
      '2600::6464:64c8',
    ],
  ])('is never reached at %s, even inside its range [SEC-761]', async (address) => {
    const { wire, call } = setUp(policyWith({ production: [{ ...vault, addresses: ['0.0.0.0/0', '::/0'] }] }));
    wire.addresses = ['10.20.0.5', address];
    expect(await call()).toContain('no policy can allow it');
    expect(await call({ environment: 'preview' })).toContain('no policy can allow it');
    expect(wire.reached).toEqual([]);
  });

  it('has no IPv4 address in an IPv6 range', async () => {
    const { call } = setUp(policyWith({ production: [{ ...vault, addresses: ['::/0'] }] }));
    expect(await call()).toContain('allows only');
  });

  it('has separate rules and connections in each environment [SEC-762]', async () => {
    const { call } = setUp(policyWith({ production: [vault], staging: [{ ...vault, addresses: ['10.30.0.0/16'] }] }));
    expect(await call()).toBe('sent');
    expect(await call({ environment: 'staging' })).toContain('allows only `10.30.0.0/16`');
    expect(await call({ environment: 'preview' })).toContain('environments.preview.private_hosts');
  });

  it('is closed to an approved run if its entry was removed meanwhile', async () => {
    const { call, files } = setUp();
    expect(await call({ phase: 'planning' })).toBe('sent');
    Object.assign(files, policyWith({}));
    expect(await call({ phase: 'applying' })).toContain('To allow it');
  });

  it('needs a valid policy, unlike a public one', async () => {
    const { wire, call } = setUp({ 'lockkeeper.yaml': 'version: 7' });
    expect(await call({ purpose: 'destroy' })).toContain('need a readable policy');
    wire.addresses = ['8.8.8.8'];
    expect(await call({ purpose: 'destroy' })).toBe('sent');
  });

  it('is not called without its `ca_file`', async () => {
    const { call } = setUp(policyWith({ production: [{ ...vault, ca_file: './ca.pem' }] }));
    expect(await call()).toContain('`ca.pem` on main does not exist');
  });
});

describe('a protected environment’s host', () => {
  it.each<RunFacts>([
    { scope: 'pr-7' },
    { scope: 'branch-fix' },
    { scope: 'pr-7', purpose: 'destroy' },
    { purpose: 'local-branch-plan' },
    { purpose: 'merge-preview' },
    { commit: 'unpushed' },
    { text: 'edited' },
    { text: 'edited', commit: 'older' },
    { text: 'edited', purpose: 'scan' },
  ])('is closed to the unmerged run %j, which gets an unprotected one [SEC-763]', async (run) => {
    const { wire, call } = setUp(policyWith({ production: [vault], preview: [vault] }));
    expect(await call(run)).toContain('is only for merged plans');
    expect(wire.reached).toEqual([]);
    expect(await call({ ...run, environment: 'preview' })).toBe('sent');
  });

  it.each<RunFacts>([
    { commit: 'older' },
    { text: 'tip\r\n' },
    { purpose: 'rollback', commit: 'force-pushed' },
    { purpose: 'undo', text: 'edited' },
    { purpose: 'destroy', text: 'edited' },
  ])('is open to %j', async (run) => {
    expect(await setUp().call(run)).toBe('sent');
  });
});
