import { describe, expect, it } from 'vitest';
import { fieldsOf } from '../../../../shared/engine/stacks/changes/fields.ts';
import { compareObject } from '../../../../shared/iac/kubernetes/compare-object.ts';
import { addressOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import type { JsonMap } from '../../../../shared/json/json-value.ts';
import type { StackChange } from '../../../../shared/model/iac/tool-work.ts';
import { renderCheck } from '../../../../shared/render/github/check.ts';
import { renderComment } from '../../../../shared/render/github/comment.ts';
import { openCard } from '../../../../shared/render/slack/card.ts';
import { changeOf, lineOf, reportOf } from '../../../../test/support/reports/report.ts';
import { createToolLog } from '../../diagnostics/tool-log.ts';
import type { StackContext } from '../../stack/driver.ts';
import { describeObjects } from './plan-objects.ts';

type Versions = readonly [kind: string, before: JsonMap | undefined, after: JsonMap | undefined];

function changesOf(all: readonly Versions[], mask: string[] = []): readonly StackChange[] {
  const stack = { tool: 'helm', root: { path: '.' }, fingerprintKey: { id: 'k', key: btoa('key') } };
  const work = { ...stack, variables: {}, secretVariables: [], show: [], mask, cluster: { showsWorkloads: true } };
  const job = { work, log: createToolLog(work), began: '2026-01-01T00:00:00Z' } as unknown as StackContext;
  const objects = all.map(([kind, ...sides], index) => {
    const base: KubeObject = { apiVersion: 'v1', kind, metadata: { name: `web-${index}` } };
    const [live, desired] = sides.map((side) => side && { ...side, ...base });
    return compareObject({ address: addressOf(base), kind, isOwn: true, live, previous: live, desired }, 'ours');
  });
  return describeObjects(job, objects).changes;
}

const shownIn = (all: readonly Versions[], mask?: string[]): unknown[][] =>
  changesOf(all, mask).flatMap(({ shown = [] }) => shown.map(({ before, after }) => [before, after]));

const pod = (image: string): JsonMap => {
  const containers = [{ name: 'app', image, env: [{ name: 'image', value: `CANARY-${image}` }] }];
  return { spec: { containers, initContainers: containers } };
};
const workload = (image: string, replicas = 1): JsonMap => ({ spec: { replicas, template: pod(image) } });

describe('the values that a plan shows by default', () => {
  it.each<[string, (image: string) => JsonMap]>([
    ['Pod', pod],
    ['StatefulSet', workload],
    ['CronJob', (image) => ({ spec: { jobTemplate: { spec: { template: pod(image) } } } })],
    ['Prometheus', (image) => ({ spec: { image, containers: [{ name: 'proxy', image }] } })],
  ])('include each image of a %s', (kind, make) => {
    const change = ['shop:1.9', `localhost:5000/shop:1.10@sha256:${'ab'.repeat(32)}`] as const;
    expect(shownIn([[kind, make(change[0]), make(change[1])]])).toEqual([change, change]);
  });

  it('include the replica counts of created, changed and deleted objects', () => {
    const shown = shownIn([
      ['Deployment', workload('shop', 3), workload('shop', 0)],
      ['HorizontalPodAutoscaler', undefined, { spec: { maxReplicas: 9 } }],
      ['Kafka', { spec: { kafka: { replicas: 5 } } }, undefined],
    ]);
    expect(shown.flat()).toEqual([3, 0, undefined, 9, 5, undefined]);
  });

  it.each<[string, JsonMap]>([
    ['Secret', { stringData: { image: 'CANARY', replicas: '3' } }],
    ['ConfigMap', { data: { image: 'CANARY', replicas: '3', 'spec.image': 'CANARY' } }],
    ['ExternalSecret', { spec: { template: { data: { image: 'CANARY', replicas: 'CANARY' } } } }],
    ['Database', { spec: { image: { login: 'CANARY' }, replicas: [{ host: 'CANARY' }] } }],
    ['Machine', { spec: { image: 'https://example.com/CANARY' } }],
  ])('leave out what only has such a name, in a %s', (kind, content) => {
    expect(shownIn([[kind, undefined, content]])).toEqual([]);
  });

  it.each(['CANARY-tag', 'v2'])('leave out the secret tag %s, the one before it, and a secret count', (tag) => {
    const update: Versions = ['Deployment', workload('shop:old', 2), workload(`shop:${tag}`, 7)];
    expect(shownIn([update], [tag, '7'])).toEqual([]);
    expect(shownIn([update, ['Secret', undefined, { stringData: { tag, count: '7' } }]])).toEqual([]);
  });

  it('reach the comment, the check and Slack, also behind a long registry name and many other changes', () => {
    const image = (tag: string): string => `123456789012.dkr.ecr.eu-central-1.amazonaws.com/acme/storefront:${tag}`;
    const others = Array<Versions>(12).fill(['ConfigMap', { data: { a: 'one' } }, { data: { a: 'CANARY' } }]);
    const changes = changesOf([...others, ['Deployment', workload(image('1.9'), 2), workload(image('1.10'), 41)]]).map(
      (change) => changeOf(change.address, { kind: 'update', fields: fieldsOf(change) }),
    );
    const approvalRequest = { digest: '7'.repeat(64), expiresAt: '2026-03-02T09:30:00.000Z', approvers: ['robin'] };
    const lines = [lineOf('app', { adapter: 'helm', op: 'release', status: 'update', changes })];
    const report = reportOf({ status: 'awaiting', approvalRequest, lines });
    const card = openCard(report, {
      id: 'card',
      asker: 'mona',
      asked: { repository: '1', run: 'a', q: 1, digest: approvalRequest.digest },
    });

    for (const text of [renderComment(report), renderCheck(report), card].map((one) => JSON.stringify(one))) {
      for (const part of [image('1.9'), image('1.10'), '`41`', 'initContainers[0].image']) expect(text).toContain(part);
      expect(text).not.toContain('CANARY');
    }
  });
});
