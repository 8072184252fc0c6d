import { describe, expect, it } from 'vitest';
import type { JsonMap } from '../../../json/json-value.ts';
import { type KubeObject, refOf } from '../object.ts';
import { addressOutputs } from './addresses.ts';
import { endOfExpired } from './expired-job.ts';
import { explain, explanationText } from './explanation.ts';
import { foreignObjects } from './namespace-content.ts';
import { awaitsConsumer, whyUnready } from './readiness.ts';
import { claimsOf } from './retention.ts';

const object = (type: string, name: string, rest: JsonMap = {}, metadata: JsonMap = {}): KubeObject => ({
  apiVersion: type.slice(0, type.lastIndexOf('/')),
  kind: type.slice(type.lastIndexOf('/') + 1),
  metadata: { name, namespace: 'shop', uid: name, generation: 2, ...metadata },
  ...rest,
});

const is = (type: string, status: string, more: JsonMap = {}): JsonMap => ({ conditions: [{ type, status, ...more }] });
const childOf = (kind: string, uid: string): JsonMap => ({ ownerReferences: [{ kind, uid }] });

describe('readiness', () => {
  const rolled = { observedGeneration: 2, replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2 };
  const nodes = { observedGeneration: 2, desiredNumberScheduled: 3, updatedNumberScheduled: 3, numberAvailable: 3 };
  const overdue = is('Progressing', 'False', { reason: 'ProgressDeadlineExceeded' });
  const [two, onDelete] = [{ replicas: 2 }, { replicas: 2, updateStrategy: { type: 'OnDelete' } }];
  const partitioned = { replicas: 2, updateStrategy: { rollingUpdate: { partition: 1 } } };
  const crd = 'apiextensions.k8s.io/v1/CustomResourceDefinition';

  it.each<[string, string, JsonMap, JsonMap]>([
    ['ready', 'apps/v1/Deployment', two, rolled],
    ['ready', 'apps/v1/Deployment', { replicas: 0 }, { observedGeneration: 2 }],
    ['ready', 'apps/v1/Deployment', { paused: true }, { observedGeneration: 2 }],
    ['waiting', 'apps/v1/Deployment', { replicas: 0 }, {}],
    ['waiting', 'apps/v1/Deployment', two, { ...rolled, observedGeneration: 1 }],
    ['waiting', 'apps/v1/Deployment', two, { ...rolled, replicas: 3 }],
    ['waiting', 'apps/v1/Deployment', two, { ...overdue, observedGeneration: 1 }],
    ['stalled', 'apps/v1/Deployment', two, { ...rolled, ...overdue, availableReplicas: 1 }],
    ['waiting', 'apps/v1/StatefulSet', two, { ...rolled, updatedReplicas: 1 }],
    ['ready', 'apps/v1/StatefulSet', partitioned, { ...rolled, updatedReplicas: 1 }],
    ['ready', 'apps/v1/StatefulSet', onDelete, { ...rolled, updatedReplicas: 0 }],
    ['waiting', 'apps/v1/StatefulSet', onDelete, { ...rolled, readyReplicas: 1 }],
    ['ready', 'apps/v1/DaemonSet', {}, nodes],
    ['waiting', 'apps/v1/DaemonSet', {}, { ...nodes, updatedNumberScheduled: 2 }],
    ['waiting', 'apps/v1/DaemonSet', {}, { ...nodes, numberAvailable: 2 }],
    ['waiting', 'batch/v1/Job', {}, { active: 1 }],
    ['ready', 'batch/v1/Job', {}, is('Complete', 'True')],
    ['ready', 'batch/v1/Job', { suspend: true }, {}],
    ['failed', 'batch/v1/Job', {}, is('Failed', 'True')],
    ['waiting', 'v1/PersistentVolumeClaim', {}, { phase: 'Pending' }],
    ['ready', 'v1/PersistentVolumeClaim', {}, { phase: 'Bound' }],
    ['waiting', 'v1/Service', { type: 'LoadBalancer' }, { loadBalancer: {} }],
    ['ready', 'networking.k8s.io/v1/Ingress', {}, {}],
    ['waiting', crd, {}, { conditions: null }],
    ['failed', crd, {}, is('NamesAccepted', 'False')],
    ['ready', 'example.test/v1/Service', { type: 'LoadBalancer' }, { conditions: 'none', observedGeneration: 'f3a' }],
    ['ready', 'example.test/v1/Cache', {}, is('Ready', 'True', { observedGeneration: 2 })],
    ['waiting', 'example.test/v1/Cache', {}, is('Ready', 'True', { observedGeneration: 1 })],
    ['waiting', 'example.test/v1/Cache', {}, { ...is('Ready', 'True'), observedGeneration: 1 }],
    ['waiting', 'example.test/v1/Cache', {}, is('Ready', 'Unknown')],
    ['stalled', 'example.test/v1/Cache', {}, is('Stalled', 'True')],
  ])('is %s for %s with the spec %j and the status %j', (expected, type, spec, status) => {
    const live = object(type, 'one', { spec, status });
    const why = whyUnready(live, live);
    expect(why?.isFinal ? 'failed' : why?.isStalled ? 'stalled' : why ? 'waiting' : 'ready').toBe(expected);
  });

  it('judges an expired Job by its own events', () => {
    const job = object('batch/v1/Job', 'one');
    const event = (at: number, uid: string, reason: string, count = 1): KubeObject =>
      object('v1/Event', `one.${at}`, { reason, count, involvedObject: { kind: 'Job', name: 'one', uid } });
    const earlier = event(1, 'earlier', 'Completed');
    expect(endOfExpired(job, [event(1, 'earlier', 'DeadlineExceeded'), event(2, 'one', 'Completed')])).toBeUndefined();
    for (const known of [job, refOf(job)])
      expect(endOfExpired(known, [event(2, 'one', 'BackoffLimitExceeded'), earlier])).toMatchObject({ isFinal: true });
    expect(endOfExpired(job, [earlier])).toEqual({ reason: expect.stringContaining('no event says') });
    expect(endOfExpired(job, [event(2, 'one', 'SuccessfulCreate', 25)])).toBe('unknown');
    expect(endOfExpired(job, undefined)).toBe('unknown');
  });

  it('does not wait for a claim that waits for its first pod', () => {
    const pending = { spec: { storageClassName: 'zonal' }, status: { phase: 'Pending' } };
    const claim = object('v1/PersistentVolumeClaim', 'files', pending);
    const classOf = (volumeBindingMode: string): KubeObject =>
      object('storage.k8s.io/v1/StorageClass', 'zonal', { volumeBindingMode });
    const event = object('v1/Event', 'e', { involvedObject: { uid: 'files' }, reason: 'WaitForFirstConsumer' });
    const answers = [classOf('WaitForFirstConsumer'), event, classOf('Immediate')].map((one) =>
      awaitsConsumer(claim, [one]),
    );
    expect(answers).toEqual([true, true, false]);
  });
});

describe('the explanation', () => {
  const same = (text: string): string => text;

  it('has the object’s own pods and events, but not a container’s last words', () => {
    const crashed = {
      name: 'app',
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 137, reason: 'OOMKilled', message: 'private' } },
    };
    const related = [
      object('v1/Pod', 'web-1-a', { status: { containerStatuses: [crashed] } }, childOf('ReplicaSet', 'web-1')),
      object('v1/Pod', 'other', { status: { containerStatuses: [crashed] } }),
      object('apps/v1/ReplicaSet', 'web-1', {}, childOf('Deployment', 'web')),
      object('v1/Event', 'a', { involvedObject: { kind: 'ReplicaSet', uid: 'web-1' }, reason: 'FailedCreate' }),
      object('v1/Event', 'b', { involvedObject: { kind: 'Pod', uid: 'other' }, reason: 'Killing' }),
    ];
    const web = object('apps/v1/Deployment', 'web', { status: is('Available', 'False', { message: 'Too\nfew.' }) });
    expect(explain(web, 'it is slow', related, same).reports).toEqual([
      'Pod web-1-a: container app is waiting (CrashLoopBackOff).',
      'Pod web-1-a: container app exited with 137 (OOMKilled).',
      'Condition Available=False (Too few.).',
      'Event of ReplicaSet (FailedCreate).',
    ]);
  });

  it('names every object before it gives any details, within the size of a message', () => {
    const many = (count: number): string =>
      explanationText(
        Array.from({ length: count }, (_, n) => ({ summary: `Job/j${n}: late.`, reports: ['x'.repeat(300)] })),
      );
    expect(many(40)).toContain('Job/j39');
    expect(many(5000)).toMatch(/^.{3000,3600} And \d+ more\.$/);
  });
});

describe('addresses', () => {
  const service = (name: string, spec: JsonMap, status: JsonMap = {}): KubeObject =>
    object('v1/Service', name, { spec, status });
  const balanced = { loadBalancer: { ingress: [{ ip: '2001:db8::1' }] } };
  const ingress = (spec: JsonMap, status: JsonMap = {}): KubeObject =>
    object('networking.k8s.io/v1/Ingress', 'site', { spec, status });

  it('prefers an Ingress, and uses https if a certificate covers its host', () => {
    const rules = [{ host: '*.shop.test' }, { host: 'www.shop.test' }];
    expect(addressOutputs([service('api', {}), ingress({ rules, tls: [{ hosts: ['*.shop.test'] }] })], 'shop')).toEqual(
      {
        address: 'www.shop.test',
        url: 'https://www.shop.test',
        'ingress.site': 'www.shop.test',
        'service.api': 'api.shop.svc',
      },
    );
    expect(addressOutputs([ingress({ tls: [{ hosts: ['a.test'] }] }, balanced)], 'shop').url).toBe(
      'http://[2001:db8::1]',
    );
  });

  it('has no address, not another one, until the load balancer has its own', () => {
    const all = [service('a', { clusterIP: 'None' }), service('web', { type: 'LoadBalancer' }), service('z', {})];
    expect(Object.keys(addressOutputs(all, 'shop')).sort()).toEqual(['service.a', 'service.z']);
  });
});

describe('what a removal finds', () => {
  it('counts as foreign neither the cluster’s own objects nor the children of ours', () => {
    const web = object('v1/Service', 'web');
    const objects = [
      ...[object('v1/ServiceAccount', 'default'), object('v1/ConfigMap', 'kube-root-ca.crt'), object('v1/Event', 'e')],
      ...[
        web,
        object('v1/Endpoints', 'web', {}, { uid: 'e' }),
        object('v1/Pod', 'p', {}, childOf('ReplicaSet', 'gone')),
      ],
      object('v1/Secret', 'going', {}, { deletionTimestamp: '2020-01-01T00:00:00Z' }),
      object('v1/Secret', 'default'),
      object('v1/Endpoints', 'by-hand'),
      object('v1/ConfigMap', 'of-a-cluster-wide-owner', {}, childOf('Tenant', 'acme')),
    ];
    const foreign = foreignObjects({ objects, kinds: new Set(['ReplicaSet']) }, [web]);
    expect(foreign.map(({ metadata }) => metadata.name)).toEqual(['default', 'by-hand', 'of-a-cluster-wide-owner']);
  });

  it('tells a StatefulSet’s claims from those with similar names', () => {
    const labels = { app: 'db' };
    const spec = { selector: { matchLabels: labels }, volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
    const claim = (name: string, more: JsonMap = { labels }): KubeObject =>
      object('v1/PersistentVolumeClaim', name, {}, more);
    const claims = [claim('data-db-7'), claim('data-db-copy-0'), claim('data-db-1', {})];
    expect(claimsOf(object('apps/v1/StatefulSet', 'db', { spec }), claims)).toEqual([claims[0]]);
  });
});
