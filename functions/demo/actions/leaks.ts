import { readFileSync } from 'node:fs';
import type { DemoContext } from '../context/context.ts';
import { canaries } from '../harness/harness.ts';
import { everyItem, everyVersion } from '../harness/stored.ts';

/** Text that must contain no secrets, by location. */
export type Sinks = Readonly<Record<string, readonly string[]>>;

/** Returns the kind and location of each leaked secret, never its value. */
export function leaksIn(context: DemoContext, sinks: Sinks): string[] {
  const secrets = secretsOf(context);
  return Object.entries(sinks).flatMap(([sink, texts]) =>
    texts.flatMap((text) =>
      secrets
        .filter(({ value }) => spellings(value).some((one) => text.includes(one)))
        .map(({ name }) => `${name} in ${sink}`),
    ),
  );
}

/** The planted credentials, and every database password the fake Neon has now. */
function secretsOf(context: DemoContext): { name: string; value: string }[] {
  const planted = Object.entries(canaries).map(([name, value]) => ({ name, value }));
  const { neon, vercel } = context.harness.sim.state();
  const roles = neon.projects.flatMap((project) => project.branches.flatMap((branch) => branch.roles));
  const urls = (vercel.projects[0]?.variables ?? []).filter((variable) => variable.key === 'DATABASE_URL');
  return [
    ...planted,
    ...roles.map((role) => ({ name: 'a database password', value: role.password })),
    ...urls.map((variable) => ({ name: 'a connection string', value: variable.value })),
  ];
}

/** Raw, in a URL, in base64 at each of the three offsets, and in hex. */
function spellings(value: string): string[] {
  const base64 = [0, 1, 2].map((offset) =>
    Buffer.concat([Buffer.alloc(offset), Buffer.from(value)])
      .toString('base64')
      .slice(offset === 0 ? 0 : 4)
      .replace(/.{0,2}=*$/, ''),
  );
  return [value, encodeURIComponent(value), ...base64, Buffer.from(value).toString('hex')];
}

/** Collects everything that Lockkeeper stored, published, logged or queued. */
export async function everySink({ harness, log, journal }: DemoContext): Promise<Sinks> {
  const github = harness.sim.requests({ provider: 'github' });
  return {
    'the table': (await everyItem(harness)).map((item) =>
      JSON.stringify(item, (_, value) => (value instanceof Set ? [...value] : value)),
    ),
    'the bucket': (await everyVersion(harness)).map(({ body }) => body),
    'requests to GitHub': github.map(({ path, query, body }) => `${path}?${query}\n${body}`),
    'requests to Slack': harness.sim.requests({ provider: 'slack' }).map(({ body }) => body),
    'the functions’ log': [readFileSync(log.file, 'utf8')],
    messages: journal.invocations().flatMap((one) => one.bodies),
  };
}
