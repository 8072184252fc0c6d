/** An emergency edit with kubectl, from `drift accept` to its end. */
import { describe, expect, it } from 'vitest';
import { configMap, object, workload } from '../../../functions/tool-job/kubernetes/manifests/line.fixture.ts';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { openRepository, type Tool } from './repository.ts';

const accept = 'drift accept app --until 2d --reason outage';
const service = object('v1/Service', 'web', { spec: { ports: [{ port: 80 }] } });

async function open(tool: Tool) {
  const repository = await openRepository();
  const { commit, kubectl } = repository;
  return {
    ...repository,
    commit: (image: string, note: string, replicas = 2): void =>
      commit({
        app: {
          tool,
          objects: [workload('Deployment', 'web', image, { replicas }), service, configMap('flags', { note })],
        },
        user: {
          tool: 'manifests',
          objects: [configMap('user', { note, host: ['$', '{HOST}'].join('') })],
          values: { HOST: { from: 'app.address' } },
        },
      }),
    /** The image and replicas, and the notes of both lines. */
    async live(): Promise<string> {
      const read = (name: string, path: string) => kubectl(`get ${name} --ignore-not-found --output=jsonpath=${path}`);
      const parts = await Promise.all([
        read('deployment/web', '{..image}x{.spec.replicas}'),
        read('configmap/flags', '{.data.note}'),
        read('configmap/user', '{.data.note}'),
      ]);
      return parts.map((part) => part || 'none').join(' ');
    },
  };
}

describe.skipIf(!hasCluster()).each<Tool>(['helm', 'manifests'])(
  'an accepted edit of a %s line',
  { timeout: 600_000 },
  (tool) => {
    it('stays through releases of other lines, until the repository has it', async () => {
      const { commit, run, kubectl, live, team } = await open(tool);
      commit('shop:1', 'one');
      await run('apply');
      await kubectl('set image deployment/web web=shop:hotfix');
      await kubectl('delete service web');
      await run('apply', 'failed');
      await run(accept);

      commit('shop:2', 'two');
      expect((await run('apply')).text).toContain('keeps an accepted edit');
      expect(await live()).toBe('shop:hotfixx2 one two');
      expect(await kubectl('get services --output=name')).toBe('');
      const scan = await team.run('drift --env preview --fail-on-drift');
      expect([scan.problem, JSON.stringify(scan.document)]).toEqual([
        undefined,
        expect.stringContaining('accepted until'),
      ]);

      await kubectl('scale deployment/web --replicas=5');
      expect((await run('apply', 'failed')).text).toContain('differs from the drift');
      await run(accept);
      expect(await live()).toBe('shop:hotfixx5 one two');

      commit('shop:hotfix', 'three', 5);
      await run('apply --only user');
      await run('apply');
      expect(await live()).toBe('shop:hotfixx5 one three');
      await run('drift reconcile app');
      expect(await live()).toBe('shop:hotfixx5 three three');

      await kubectl('scale deployment/web --replicas=9');
      await run(accept);
      commit('shop:3', 'four', 9);
      await run('apply');
      expect(await live()).toBe('shop:3x9 four four');
    });

    it('stays through an approved release and a rollback, and its overwriting is announced', async () => {
      const { commit, run, kubectl, live } = await open(tool);
      async function approved(command: string): Promise<string> {
        const { text, digest } = await run(`${command} --env production`, 'awaiting');
        await run(`approve ${digest}`);
        return text;
      }
      commit('shop:1', 'one');
      // The dependent line is planned only once `app` has an address.
      const first = await run('apply --env production', 'awaiting');
      await run(`approve ${(await run(`approve ${first.digest}`, 'awaiting')).digest}`);
      await kubectl('set image deployment/web web=shop:hotfix');
      await run(`${accept} --env production`);

      commit('shop:2', 'two');
      expect(await approved('apply')).toContain('keeps an accepted edit');
      expect(await live()).toBe('shop:hotfixx2 one two');
      expect(await approved('rollback')).toContain('a hand edit of it is accepted');
      expect(await live()).toBe('shop:hotfixx2 one one');
      expect(JSON.parse(await approved('rollback --reconcile')).overwrites).toMatchObject([
        { label: expect.stringContaining('/web') },
      ]);
      expect(await live()).toBe('shop:1x2 one one');
    });
  },
);
