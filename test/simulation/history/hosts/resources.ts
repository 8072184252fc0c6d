/** Reads resources from the simulated providers, under the keys that `model/lines.ts` declares. */
import type { Control } from '../../../../infra/simulator/control.ts';
import type { SimState } from '../../../../infra/simulator/registry/state.ts';
import { httpHost } from '../model/lines.ts';
import type { Resource } from './host.ts';

/** Creates the resources that are not Lockkeeper's, and takes the providers' delays out. */
export function prepareProviders(control: Control): void {
  control.set({ vercel: { anyBranch: true, builds: 'never' }, planetscale: { provisionMs: 0 } });
  control.edit('neon.create', { name: 'legacy' });
  control.edit('vercel.add', { key: 'LEGACY', value: 'one' });
  control.edit('vercel.addProject', { name: 'admin' });
  control.edit('rest.put', { path: `/${httpHost}/config`, body: { team: 'platform', routes: [] } });
}

export function providerResources({ neon, vercel, planetscale, aws, rest }: SimState): Map<string, Resource> {
  const found = new Map<string, Resource>();
  // Password names need not be unique.
  const add = (key: string, id: string, value: string): void =>
    void found.set(found.has(key) ? `${key} (${id})` : key, { id, value });
  for (const { branches } of neon.projects)
    for (const { id, name, endpoints } of branches) add(`database ${name}`, id, endpoints[0]?.id ?? '');
  for (const { passwords } of planetscale.branches)
    for (const { id, name, username } of passwords) add(`password ${name}`, id, username);
  for (const { name, variables } of vercel.projects)
    for (const { id, key, target, gitBranch = '*', value } of variables)
      add(`variable ${key} ${target.join()} ${gitBranch}${name === 'admin' ? ' at admin' : ''}`, id, value);
  for (const { Name, Value } of Object.values(aws.parameters)) add(`parameter ${Name}`, `${Name}`, `${Value}`);
  for (const rule of Object.values(aws.buckets).flatMap(({ rules }) => rules)) {
    const [id = '', origin = ''] = [/<ID>(.*?)</, /https:\/\/(.*?)</].map((form) => form.exec(rule)?.[1]);
    add(`cors ${id}`, id, origin);
  }
  for (const { path, body } of rest.objects.filter(({ deleted }) => !deleted)) {
    if (path.endsWith('/config')) add('team of the routes', path, `${body['team']}`);
    else add(`hook ${body['name']}`, path, body['team'] ? `${body['value']}` : 'its team was erased');
    for (const { name, value } of (body['routes'] ?? []) as { name: string; value: string }[])
      add(`route ${name}`, name, value);
  }
  return found;
}
