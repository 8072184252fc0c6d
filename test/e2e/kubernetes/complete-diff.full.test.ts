/** What an approver can read about the writes that are no change of an object: hooks, the release and the inventory. */
import { describe, expect, it } from 'vitest';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { openRepository } from './repository.ts';

const object = (kind: string, name: string, content: object, annotations: object = {}): object => ({
  ...{ apiVersion: 'v1', kind, metadata: { name, annotations } },
  ...content,
});
const web = (tag: string, annotations?: object): object => object('ConfigMap', 'web', { data: { tag } }, annotations);
const hook = (name: string, data: object, event = 'pre-install,pre-upgrade'): object =>
  object('ConfigMap', name, { data }, { 'helm.sh/hook': event });
const login = (password: string): object =>
  object('Secret', 'login', { stringData: { password } }, { 'helm.sh/hook': 'pre-install,pre-upgrade' });

async function openLine() {
  const repository = await openRepository();
  const { team, namespace } = repository;
  const short = (text = ''): string => text.replaceAll(`/${namespace}/`, '/');

  /** Asks for approval, reads the plan and approves it. */
  async function release(variables = {}) {
    const { report, document } = await team.run('apply --env production', variables);
    expect(report?.status, JSON.stringify(report?.problem)).toBe('awaiting');
    const shown = (await team.run(`show ${document['digest']} --full`)).document;
    expect(JSON.stringify([report, shown])).not.toMatch(/canary|Y2FuYXJ5/);
    expect((await team.run(`approve ${document['digest']}`, variables)).report?.status).toBe('complete');
    const [line] = report?.lines ?? [];
    return {
      changes: line?.changes.map(({ label }) => short(label)),
      note: short(line?.notes?.['hooks']),
      diff: short((shown['diffs'] as { diff: string }[])[0]?.diff),
    };
  }
  return { ...repository, release };
}

describe.skipIf(!hasCluster())('the plan of a line in a cluster', { timeout: 600_000 }, () => {
  it('shows the hooks that are new, changed or removed, and masks their secrets', async () => {
    const { commit, release, get } = await openLine();
    const values = { token: { secret: 'env://TOKEN' } };
    const migrate = (sql: string, copy: string): object =>
      hook('migrate', { sql, copy, token: '{{ .Values.token }}', packed: '{{ toJson .Values | b64enc }}' });
    const same = hook('same', {});
    const first = [web('1'), same, migrate('select 1', 'canary-one'), login('canary-one'), hook('old', {})];
    commit({ app: { tool: 'helm', values, objects: first } });
    expect((await release()).diff).toContain('+ data.password = (sensitive value)');

    const farewell = hook('farewell', { sql: 'vacuum' }, 'pre-delete');
    const second = [web('2'), same, migrate('drop table a', 'canary-two'), login('canary-two'), farewell];
    commit({ app: { tool: 'helm', values, objects: second } });
    const { changes, note, diff } = await release({ TOKEN: 'canary-rotated' });
    expect(changes).toEqual(['ConfigMap/web']);
    expect(note.split(/(?<=\)), /)).toEqual([
      'Secret/login (pre-upgrade; changed: data.password)',
      'ConfigMap/migrate (pre-upgrade; changed: data.copy, data.packed, data.sql, data.token)',
      'ConfigMap/farewell (not run; new)',
      'ConfigMap/old (not run; removed)',
      'ConfigMap/same (pre-upgrade)',
    ]);
    for (const row of [
      '~ data.tag = "1" -> "2"',
      '~ Secret/login is a changed hook\n      ~ data.password = (sensitive value)',
      '~ data.packed = "[REDACTED]" -> "[REDACTED]"',
      '~ data.sql = "select 1" -> "drop table a"',
      '+ ConfigMap/farewell is a new hook',
      '+ data.sql = "vacuum"',
      '- ConfigMap/old is a removed hook',
    ])
      expect(diff).toContain(row);
    expect(diff).not.toContain('ConfigMap/same');
    expect((await get('configmaps/migrate'))?.data?.['sql']).toBe('drop table a');
  });

  it('stays valid with a hook that differs in every rendering, and applies the one that it showed', async () => {
    const { commit, release, get, run } = await openLine();
    const random = '{{ randAlpha 12 | lower }}';
    for (const tag of ['1', '2']) {
      commit({ app: { tool: 'helm', objects: [web(tag), hook(`seed-${random}`, { id: random })] } });
      const [, name, id] = /(seed-\w+) is a new hook.*?data\.id = "(\w+)"/s.exec((await release()).diff) ?? [];
      expect((await get(`configmaps/${name}`))?.data).toEqual({ id });
    }
    expect((await run('apply --env production')).lines['app']?.status).toBe('unchanged');
  });

  it('has a complete diff if only the release changes', async () => {
    const { commit, release, team } = await openLine();
    const commitSql = (sql: string, values = {}): void =>
      commit({ app: { tool: 'helm', values, objects: [web('1'), hook('migrate', { sql })] } });
    commitSql('select 1');
    await release();
    commitSql('select 2');
    expect(await release()).toMatchObject({
      changes: ['Release.helm.sh/app'],
      diff: expect.stringMatching(/~ Release.helm.sh\/app .*~ data.sql = "select 1" -> "select 2"/s),
    });
    commitSql('select 2', { unused: true });
    expect((await release()).diff).toContain('~ chart or values');
    team.commit({ 'helm/app/Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.1\n' });
    team.git('push', '--quiet', 'origin', 'main');
    expect(await release()).toMatchObject({
      note: 'ConfigMap/migrate (pre-upgrade)',
      diff: expect.stringContaining('~ chart.version = "1.0.0" -> "1.0.1"'),
    });
  });

  it('has a complete diff if only the inventory changes', async () => {
    const { commit, release } = await openLine();
    const kept = object('ConfigMap', 'kept', {}, { 'helm.sh/resource-policy': 'keep' });
    commit({ app: { tool: 'manifests', objects: [web('1'), kept] } });
    await release();
    commit({ app: { tool: 'manifests', objects: [web('1')] } });
    expect((await release()).diff).toMatch(/~ ConfigMap\/lockkeeper.app .*~ data.inventory/s);
  });

  it('has a complete diff if only the field managers change', async () => {
    const { commit, run, team, kubectl } = await openLine();
    commit({ app: { tool: 'manifests', objects: [web('1')] } });
    await run('apply --env preview');
    await kubectl('annotate configmap web team=shop');
    commit({ app: { tool: 'manifests', objects: [web('1', { team: 'shop' })] } });
    const { id } = await run('apply --env preview');
    expect(JSON.stringify((await team.run(`run output ${id} app`)).document)).toContain('~ metadata.managedFields');
  });
});
