import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { packedFiles } from '../../../../shared/iac/checkout/tar-file.ts';
import { parseObjects } from '../../../../shared/iac/kubernetes/parse-objects.ts';
import type { StackChange } from '../../../../shared/model/iac/tool-work.ts';
import { frozenChart } from './apply/frozen-chart.ts';
import { rejectUnplanned } from './apply/upgrade.ts';
import { explain } from './client/call.ts';
import { loginFor, loginsByHost } from './client/chart-credentials.ts';
import { chartDigest, chartFiles, hasCrdFolder } from './client/inputs.ts';
import { stillDeclared } from './plan/compare.ts';
import {
  inEffect,
  installation,
  isAbandoned,
  isUnchecked,
  operationLabels,
  rejectOthersOperation,
} from './release/history.ts';
import { joinManifest, splitManifest } from './release/rendering.ts';
import { type Labels, parseRevisions, type Revision } from './release/revisions.ts';

const archive = (files: Readonly<Record<string, string | Buffer>>): Buffer =>
  packedFiles(Object.entries(files).map(([path, body]) => ({ path, body: Buffer.from(body) })));

const revision = (version: number, status: string, labels: Labels = {}, installed = 'monday'): Revision => ({
  record: { version, manifest: '', info: { status, first_deployed: installed } },
  secret: { metadata: { labels }, data: { release: '' } },
});

describe("a release's history", () => {
  const job = { owner: 'ours', began: 100, deadline: 200 };
  const other = { owner: 'theirs', began: 50, deadline: 150 };

  const packed = (text: string): string => btoa(gzipSync(text).toString('base64'));
  it.each([{ release: btoa('canary') }, { release: packed('{"canary":1}') }, undefined])(
    'names only the Secret that holds %j, without its content',
    (data) => {
      const stored = (version: number): object => ({ name: `h.v${version}`, namespace: 'shop', labels: {} });
      const intact = { metadata: stored(1), data: { release: packed(JSON.stringify(revision(1, 'deployed').record)) } };
      const read = (): Revision[] =>
        parseRevisions(JSON.stringify({ items: [intact, { metadata: stored(2), data }] }), 'h');
      expect(read).toThrow('`kubectl delete secret h.v2 -n shop`');
      expect(read).not.toThrow('canary');
    },
  );

  it.each([
    ['our upgrade', revision(2, 'pending-upgrade', operationLabels(job, '2'))],
    ['our uninstall', revision(2, 'uninstalling', operationLabels(job, '2.uninstall'))],
    ['our uninstall that left the history', revision(2, 'uninstalled', operationLabels(job, '2.uninstall'))],
    ['a job past its deadline', revision(2, 'pending-upgrade', operationLabels({ ...other, deadline: 99 }, '2'))],
  ])('shows that %s was abandoned', (_, latest) => {
    expect(isAbandoned(latest, job)).toBe(true);
  });

  it("[SEC-501] never takes another's operation for ours, although Helm copies our labels to it", () => {
    for (const latest of [
      revision(1, 'pending-install'),
      revision(3, 'pending-upgrade', operationLabels(job, '2')),
      revision(3, 'pending-rollback', operationLabels(job, '1')),
      revision(2, 'uninstalling', operationLabels(job, '2')),
      revision(2, 'pending-upgrade', operationLabels(other, '2')),
    ])
      expect(() => rejectOthersOperation(latest, job, 'shop')).toThrow('this line did not start that');
  });

  it('counts only the revisions since the last install, and of those the last success and later failures', () => {
    const old = revision(1, 'superseded', {}, 'sunday');
    const current = [revision(2, 'superseded'), revision(3, 'deployed'), revision(4, 'failed')];
    expect(installation([old, ...current])).toEqual(current);
    expect(inEffect(current)).toEqual(current.slice(1));
    expect(installation([old, revision(2, 'uninstalled')])).toEqual([]);
  });

  it('does not expect the fields that a failed revision removed', () => {
    const pod = (spec: string) =>
      parseObjects(`{ apiVersion: v1, kind: Pod, metadata: { name: a }, spec: ${spec} }`, '');
    const before = pod('{ host: a, containers: [{ name: web, image: v1, env: [{ name: A }, { name: B }] }] }');
    const failed = pod('{ containers: [{ name: web, image: v2, env: [{ name: B }, { name: C }] }] }');
    expect(stillDeclared(before, failed)).toEqual(
      pod('{ containers: [{ name: web, image: v1, env: [{ name: B }] }] }'),
    );
  });
});

describe('a rendering', () => {
  it('survives being split, also if it was post-rendered and names no templates', () => {
    const documents = [
      { source: 'shop/templates/a.yaml', text: 'a: |\n  ---\n' },
      { source: 'shop/templates/b.yaml', text: 'b: 1' },
    ];
    expect(splitManifest(joinManifest(documents))).toEqual(documents);
    expect(splitManifest('a: 1\n---\nb: 2\n').map(({ text }) => text)).toEqual(['a: 1', 'b: 2']);
  });

  it.each([
    ['4.2.0', 'b: {{"{{"}}{ now }}\n---\na: 1\n'],
    ['4.10.0', 'a: 1\n---\nb: {{"{{"}}{ now }}'],
  ])("becomes a chart for Helm %s with the original's metadata and none of its logic", (version, template) => {
    const original = archive({ 'Chart.yaml': 'name: shop\ndependencies: []\n', 'templates/a.yaml': '{{ now }}' });
    const documents = [
      { source: 'shop/templates/a.yaml', text: 'b: {{{ now }}' },
      { source: 'shop/templates/a.yaml', text: 'a: 1\n' },
      { source: 'shop/charts/db/templates/b.yaml', text: 'b: 1\n' },
    ];
    const files = chartFiles(frozenChart(original, { documents, notes: '' }, version));
    expect(Object.fromEntries(files.map(({ path, body }) => [path, Buffer.from(body).toString()]))).toEqual({
      'Chart.yaml': 'name: shop\n',
      'templates/a.yaml': template,
      'charts/db/Chart.yaml': expect.stringContaining('"name":"db"'),
      'charts/db/templates/b.yaml': 'b: 1\n',
    });
  });

  it('[MUT-498] that is made again may rename a new object, but not add or delete one', () => {
    const change = (action: 'create' | 'delete', name: string): StackChange => ({
      address: `Job.batch/shop/${name}`,
      type: 'Job',
      actions: [action],
      paths: [],
    });
    const approved = [change('create', 'a'), change('delete', 'old')];
    expect(() => rejectUnplanned(approved, [change('create', 'b')])).not.toThrow();
    expect(() => rejectUnplanned(approved, [change('create', 'a'), change('create', 'b')])).toThrow('did not show');
    expect(() => rejectUnplanned(approved, [change('delete', 'other')])).toThrow('did not show');
  });
});

describe('a chart', () => {
  const withSubchart = (files: Record<string, string>, lock = ''): Buffer =>
    archive({ 'Chart.lock': lock, 'charts/db-1.0.0.tgz': archive(files) });

  it("is identified by its files and its subcharts' files", () => {
    const digest = chartDigest(withSubchart({ a: '1', b: '2' }));
    expect(chartDigest(withSubchart({ b: '2', a: '1' }, 'generated: later'))).toBe(digest);
    expect(chartDigest(withSubchart({ a: '1', b: '3' }))).not.toBe(digest);
  });

  it("has CRDs if a subchart's crds folder does", () => {
    expect(['crds/a.yaml', 'templates/crds/a.yaml'].map((path) => hasCrdFolder(withSubchart({ [path]: '' })))).toEqual([
      true,
      false,
    ]);
  });

  it('[SEC-502] gets a login only from its own host, over TLS', () => {
    const text = JSON.stringify({ auths: { 'https://charts.example.test/v1/': { auth: btoa('ada:a:b') } } });
    const logins = loginsByHost(text, { addSecret: () => undefined });
    expect(loginFor(logins, 'https://charts.example.test/stable')).toEqual({ username: 'ada', password: 'a:b' });
    for (const url of ['http://charts.example.test', 'https://charts.example.test@other.test', 'https://other.test'])
      expect(loginFor(logins, url)).toBeUndefined();
  });
});

it("explains Helm's error without quoting it", () => {
  expect(explain('Error: execution error at (shop/templates/a.yaml:4:11): CANARY is wrong')).toBe(
    'Check shop/templates/a.yaml:4.',
  );
  expect(explain('Error: UPGRADE FAILED: pre-upgrade hooks failed: CANARY')).toBe('A pre-upgrade hook failed.');
  expect(explain('Error: CANARY')).toBeUndefined();
});

it('a revision is unchecked while the ledger has an older one', () => {
  const latest = revision(2, 'deployed');
  expect([{}, { serial: 1 }, { serial: 2 }].map((recorded) => isUnchecked(latest, recorded))).toEqual([
    true,
    true,
    false,
  ]);
});
