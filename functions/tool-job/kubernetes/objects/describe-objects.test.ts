import { describe, expect, it } from 'vitest';
import { compareObject, type ObjectFacts } from '../../../../shared/iac/kubernetes/compare-object.ts';
import { addressOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { lastApplied } from '../../../../shared/iac/kubernetes/secret-data.ts';
import type { JsonMap } from '../../../../shared/json/json-value.ts';
import { createToolLog } from '../../diagnostics/tool-log.ts';
import type { StackContext } from '../../stack/driver.ts';
import { describeObjects } from './plan-objects.ts';
import { rejectAmbiguousObjects } from './validate-objects.ts';

type Versions = Pick<ObjectFacts, 'desired' | 'previous' | 'live'>;

const object = (kind: string, name: string, rest: JsonMap = {}, metadata: JsonMap = {}): KubeObject => ({
  apiVersion: 'v1',
  kind,
  metadata: { ...metadata, name, namespace: 'shop' },
  ...rest,
});

/** Under a policy that shows every value. */
function described(all: readonly Versions[], mask: string[] = []): ReturnType<typeof describeObjects> {
  const stack = { tool: 'kubectl', root: { path: '.' }, fingerprintKey: { id: 'k', key: btoa('key') } };
  const work = { ...stack, variables: {}, secretVariables: [], diff: true, show: ['*'], mask };
  const job = { work, log: createToolLog(work), began: '2026-01-01T00:00:00Z' } as unknown as StackContext;
  const objects = all.map((sides) => {
    const some = (sides.desired ?? sides.live) as KubeObject;
    return compareObject({ address: addressOf(some), kind: some.kind, isOwn: true, ...sides }, 'ours');
  });
  return describeObjects(job, objects);
}

/** Created, changed, edited by hand and deleted. */
const everyChange = (make: (name: string, value: string) => KubeObject, old: string, fresh: string): Versions[] => [
  { desired: make('created', fresh) },
  { desired: make('changed', fresh), previous: make('changed', old), live: make('changed', old) },
  { desired: make('edited', fresh), previous: make('edited', fresh), live: make('edited', old) },
  { previous: make('deleted', old), live: make('deleted', old) },
];

const [old, fresh] = ['Zq7/old+"Xk\\ &9wLp', 'Jv4/new+"Hd\\ &2mRt'];

const encodings: Readonly<Record<string, (text: string) => string>> = {
  plain: (text) => `url=${text};`,
  base64: btoa,
  'base64 at offset 1': (text) => btoa(`a${text}b`),
  'base64 at offset 2': (text) => btoa(`ab${text}cd`),
  'URL-encoded': encodeURIComponent,
  'JSON-escaped': (text) => JSON.stringify({ text }),
  'JSON in base64': (text) => btoa(JSON.stringify({ text })),
  'URL-encoded in base64': (text) => btoa(`https://a.test/?q=${encodeURIComponent(text)}`),
};

describe('the description of a plan', () => {
  it.each(Object.entries(encodings))('has none of our secrets, new or replaced: %s', (_, encode) => {
    const make = (name: string, value: string): KubeObject =>
      object('ConfigMap', name, { data: { text: encode(value), color: 'green' } });

    const text = JSON.stringify(described(everyChange(make, old, fresh), [fresh]));

    expect(text).toContain('green');
    expect(text).not.toMatch(/Zq7|9wLp|Jv4|2mRt/);
    for (const value of [old, fresh].map(encode)) expect(text).not.toContain(value.slice(-20, -8));
  });

  it('has a Secret’s keys but never its data, however short, nor copies of it elsewhere [SEC-490]', () => {
    const secret = (name: string, value: string): KubeObject => {
      const data = { data: { pin: btoa(value.slice(0, 3)) }, stringData: { text: value } };
      return object('Secret', name, data, {
        annotations: { [lastApplied]: JSON.stringify(data), copy: value.slice(0, 3) },
      });
    };
    const copies = Object.values(encodings).flatMap((encode) => [old, fresh].map(encode));
    const copy = { desired: object('Pod', 'copy', { args: [...copies, fresh.slice(0, 3)] }) };

    const plan = described([...everyChange(secret, old, fresh), copy]);

    expect(plan.changes[1]?.paths).toEqual(['data.pin', 'data.text', 'metadata.annotations.copy']);
    const text = JSON.stringify(plan);
    expect(text).not.toMatch(/Zq7|9wLp|Jv4|2mRt|WnE3|SnY0|last-applied/);
    for (const value of copies) expect(text).not.toContain(value.slice(-20, -8));
  });

  it.each<[string, string, (password: string) => string]>([
    ['JSON', fresh, (bind) => JSON.stringify({ type: 'prometheus', bind }, undefined, 4)],
    ['JSON, weak', 'sunshine-moonlight', (bind) => JSON.stringify({ type: 'prometheus', bind })],
    ['YAML', fresh, (password) => `type: prometheus\nsmtp_password: ${JSON.stringify(password)}\n`],
    ['YAML with a comment', 'sunshine-moonlight', (password) => `type: prometheus\npassword: ${password} # rotate\n`],
    ['YAML in one line', 'sunshine-moonlight', (password) => `{ type: prometheus, password: ${password} }`],
    ['INI', 'sunshine-moonlight', (password) => `[prometheus]\nsecret = false\nadmin_password = ${password}\n`],
    ['a URL', 'sunshine-moonlight', (password) => `type: prometheus\nurl: postgres://app:${password}@db/shop\n`],
    ['credentials', 'sunshine-moonlight', (password) => `bypass: prometheus\ncredentials: ${password}\n`],
    ['a token of any name', 'Jv4x7Kq92mZ2mRtHd', (token) => `TYPE=prometheus\nBIND=${token}\n`],
  ])('has the names that a Secret’s file shares, but no copy of its password: %s [SEC-7191]', (_, password, file) => {
    const copies = Object.values(encodings).map((encode) => encode(password));
    const container = { name: 'app', image: 'prometheus:3', args: copies, env: [{ name: 'A', value: password }] };
    const spec = { replicas: 1, paused: false, containers: [container] };

    const plan = described([
      { desired: object('Secret', 'file', { data: { file: btoa(file(password)) } }) },
      { desired: object('Pod', 'copy', { spec }, { annotations: { name: password } }) },
      { desired: object('ConfigMap', 'copy', { data: { name: password, flag: 'false' } }) },
    ]);

    for (const shown of ['image = "prometheus:3"', 'replicas = 1', 'flag = "false"'])
      expect(plan.diff).toContain(shown);
    const text = JSON.stringify(plan);
    expect(text).not.toMatch(/Jv4|2mRt|sunshine|moonlight/);
    for (const value of copies) expect(text).not.toContain(value.slice(-20, -8));
  });

  it.each<[string, (password: string) => string]>([
    ['redis.conf', (password) => `port 6379\nloglevel notice\nrequirepass ${password}\n`],
    ['.pgpass', (password) => `postgres:5432:shop:shop:${password}`],
    ['netrc', (password) => `machine postgres password ${password} login ci\n`],
    ['userlist.txt', (password) => `"postgres" "${password}"\n`],
    ['users.yaml', (password) => `# The normal users\nmode: postgres\nada: ${password}\n`],
    ['users.xml', (password) => `<users>\n<ada>${password}</ada>\n</users>`],
  ])('has no copy of a word in %s, old or new, other than a name', (key, file) => {
    for (const [before, after] of [
      ['winter', 'spring'],
      ['winter-p@ss/24', 'spring-p@ss/25'],
    ] as const) {
      const secret = (password: string): KubeObject =>
        object('Secret', 'file', { stringData: { [key]: file(password) } });
      const pod = (name: string, password: string): KubeObject => {
        const encoded = Object.values(encodings).map((encode) => encode(password));
        const args = [password, `redis-cli -a ${password} ping`, `-p${password}`, ...encoded];
        const containers = [{ image: 'postgres:17', args, env: [{ name: 'A', value: 'normal mode, import' }] }];
        return object('Pod', name, { spec: { replicas: 2, containers } });
      };

      const plan = described([
        { desired: secret(after), previous: secret(before), live: secret(before) },
        ...everyChange(pod, before, after),
      ]);

      for (const shown of [
        '"postgres:17"',
        'replicas = 2',
        '"normal mode, import"',
        '"redis-cli -a [REDACTED] ping"',
        key,
      ])
        expect(plan.diff).toContain(shown);
      const text = JSON.stringify(plan);
      expect(text).not.toMatch(/winter|spring|p@ss/);
      for (const encode of Object.values(encodings)) expect(text).not.toContain(encode(after));
    }
  });

  it('leaves a schema’s descriptions whole, which makes none of their words a name', () => {
    const { diff } = described([
      { desired: object('Secret', 'file', { stringData: { file: 'requirepass winter' } }) },
      { desired: object('CustomResourceDefinition', 'a', { spec: { description: 'Used in winter only.' } }) },
      { desired: object('Pod', 'copy', { spec: { description: 'It is winter', args: ['winter'] } }) },
    ]);

    expect(diff?.match(/".*winter.*"/g)).toEqual(['"Used in winter only."']);
  });

  it('masks the words of a Secret’s file in the tool’s output, but not in our own sentences', () => {
    const log = createToolLog({ mask: [], variables: {}, secretVariables: [] });
    log.append('redis: probe "redis-cli -a winter" failed.');
    log.addSecretFiles(['user redis\nrequirepass winter\n']);
    log.addNames(['redis:7']);

    expect(log.text()).toBe('redis: probe "redis-cli -a [REDACTED]" failed.');
    expect(log.mask('Ask the user.')).toBe('Ask the user.');
  });

  it('leaves out the last client-side apply, which may hold secrets that nobody remembers', () => {
    const live = object('ConfigMap', 'a', { data: { a: 'b' } }, { annotations: { [lastApplied]: 'forgotten' } });
    expect(JSON.stringify(described([{ live }]))).not.toContain('forgotten');
  });

  it.each([
    ['a plain word', 'postgres'],
    ['more than can be masked', 'x1'.repeat(300_000)],
  ])('keeps addresses and paths readable when a Secret holds %s', (_, value) => {
    const settings = (size: string): KubeObject => object('ConfigMap', 'postgres', { data: { postgres: size } });

    const { changes, drift, diff } = described([
      { desired: settings('a'), previous: settings('a'), live: settings('b') },
      { desired: object('Secret', 'login', { stringData: { user: value } }) },
    ]);

    expect(changes[0]).toMatchObject({ address: 'ConfigMap/shop/postgres', paths: ['data.postgres'] });
    expect(drift[0]).toMatchObject({ address: 'ConfigMap/shop/postgres', attributes: [{ path: 'data.postgres' }] });
    expect(diff).not.toContain('x1x1');
  });

  it('fingerprints a rotated Secret differently, and ignores what others add to an object', () => {
    const secret = (text: string, labels: JsonMap = {}): KubeObject =>
      object('Secret', 'a', { stringData: { text } }, { labels });
    const change = (desired: KubeObject, live: KubeObject): unknown =>
      described([{ desired, previous: secret('first'), live }]).changes.map(({ before, after }) => [before, after]);

    const approved = change(secret('second'), secret('first'));

    expect(change(secret('second'), secret('first', { team: 'a' }))).toEqual(approved);
    expect(change(secret('third'), secret('first'))).not.toEqual(approved);
    expect(change(secret('second'), secret('edited'))).not.toEqual(approved);
  });
});

describe('an object without one fixed address', () => {
  const job = object('Job', 'run');

  it.each([
    ['duplicate-object', [job, object('Pod', 'run'), { ...job, apiVersion: 'v2' }], 'Job/shop/run'],
    ['generated-name', [job, object('Job', 'run-*', {}, { generateName: 'run-' })], 'Job/shop/run-*'],
  ])('fails the plan as %s', (kind, objects, address) => {
    const failure = expect.objectContaining({
      cause: 'plan-failed',
      diagnostics: [{ severity: 'error', kind, address }],
    });
    expect(() => rejectAmbiguousObjects(objects)).toThrow(expect.objectContaining({ failure }));
  });
});

it('shows the value of an edit that the declaration has caught up with', () => {
  const scaler = (maxReplicas: number) => object('HorizontalPodAutoscaler', 'api', { spec: { maxReplicas } });
  const { changes } = described([{ previous: scaler(6), desired: scaler(20), live: scaler(20) }]);
  expect(changes).toMatchObject([{ shown: [{ path: 'spec.maxReplicas', before: 20, after: 20 }] }]);
});
