import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { orUndefined } from '../../../../../shared/errors/error.ts';
import type { ChartSource } from '../../../../../shared/model/iac/cluster-work.ts';
import { pathInSource } from '../../../checkout/source.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import type { RunTool } from '../../../process/run-tool.ts';
import type { StackContext } from '../../../stack/driver.ts';
import { type Helm, helmOutput } from './call.ts';
import { basicAuth, isLoopback, loginFor, loginsByHost } from './chart-credentials.ts';

type Job = Pick<StackContext, 'work' | 'source' | 'folder' | 'log' | 'warn'>;

const declared = z.object({
  dependencies: z.array(z.object({ name: z.string(), repository: z.string().default('') })).nullish(),
});

type Dependency = NonNullable<z.infer<typeof declared>['dependencies']>[number];

/**
 * Returns the chart's archive, with its dependencies.
 * @throws ToolFailed `source-unusable`, `init-failed`
 */
export async function fetchChart(job: Job, run: RunTool, chart: ChartSource): Promise<Buffer> {
  const into = mkdtempSync(join(job.folder, 'chart-'));
  if ('folder' in chart) {
    const folder = pathInSource(job.source, job.source, chart.folder, 'folder');
    await buildDependencies(job, run, folder, chart.folder);
    await helmOutput({ run, log: job.log }, ['package', folder, '--destination', into], 'source-unusable');
  } else {
    const [url, reference] = 'oci' in chart ? [chart.oci, chart.oci] : [chart.repository, `r0/${chart.name}`];
    const helm = withRepositories(job, run, [url]);
    if ('repository' in chart) await helmOutput(helm, ['repo', 'update'], 'init-failed');
    const args = ['pull', reference, '--version', chart.version, '--destination', into, ...plainHttp([url])];
    await helmOutput(helm, args, 'init-failed');
  }
  return readFileSync(join(into, readdirSync(into)[0] ?? ''));
}

/** Whether the chart's content can change while the commit stays the same. */
export const isDownloaded = ({ source }: Job, chart: ChartSource): boolean =>
  !('folder' in chart) ||
  dependenciesToBuild(join(source, chart.folder)).some(({ repository }) => /^(?:oci|https?):/.test(repository));

async function buildDependencies(job: Job, run: RunTool, folder: string, named: string): Promise<void> {
  if (!existsSync(join(folder, 'Chart.yaml')))
    throw new ToolFailed({ cause: 'source-unusable', message: `There is no Chart.yaml in ${named}.` });
  const urls = dependenciesToBuild(folder).map(({ repository }) => repository);
  if (urls.length === 0) return;
  for (const url of urls) if (url.startsWith('file://')) pathInSource(job.source, folder, url.slice(7), 'folder');
  const isLocked = ['Chart.lock', 'requirements.lock'].some((name) => existsSync(join(folder, name)));
  if (!isLocked && urls.some((url) => /^(?:oci|https?):/.test(url)))
    job.warn({
      code: 'TOOL_WARNING',
      message: `${named} has no Chart.lock, so dependencies can move. Commit one from \`helm dependency update\`.`,
    });
  await helmOutput(
    withRepositories(job, run, urls),
    ['dependency', 'build', folder, ...plainHttp(urls)],
    'init-failed',
  );
}

/** All of a chart's dependencies, or none if each is committed in its `charts` folder. */
function dependenciesToBuild(folder: string): Dependency[] {
  const all = ['Chart.yaml', 'requirements.yaml'].flatMap((name) => dependenciesIn(join(folder, name)));
  const present = existsSync(join(folder, 'charts')) ? readdirSync(join(folder, 'charts')) : [];
  const names = new Set(present.map((entry) => entry.replace(/-v?\d+\.\d+\.\d+.*\.tgz$/, '')));
  return all.every(({ name, repository }) => repository === '' || names.has(name)) ? [] : all;
}

/** The file is optional, and Helm says what is wrong with an invalid one. */
const dependenciesIn = (file: string): Dependency[] =>
  orUndefined(() => declared.parse(parse(readFileSync(file, 'utf8'), { uniqueKeys: false })))?.dependencies ?? [];

/** Like Docker, takes a registry on this machine to have no TLS. */
function plainHttp(urls: readonly string[]): string[] {
  const registries = urls.filter((url) => url.startsWith('oci://'));
  return registries.length > 0 && registries.every(isLoopback) ? ['--plain-http'] : [];
}

/** Names the repositories `r0`, `r1` and so on. Logins go in files, because any process can read arguments. */
function withRepositories({ work, folder, log }: Job, run: RunTool, urls: readonly string[]): Helm {
  const logins = loginsByHost(work.environment['CHART_CREDENTIALS'], log);
  const repositories = [...new Set(urls)]
    .filter((url) => /^https?:/.test(url))
    .map((url, index) => ({ name: `r${index}`, url, ...loginFor(logins, url) }));
  const auths = Object.fromEntries([...logins].map(([host, login]) => [host, { auth: basicAuth(login) }]));
  const environment = {
    HELM_REPOSITORY_CONFIG: join(folder, 'repositories.yaml'),
    HELM_REGISTRY_CONFIG: join(folder, 'registries.json'),
  };
  writeFileSync(environment.HELM_REPOSITORY_CONFIG, JSON.stringify({ repositories }), { mode: 0o600 });
  writeFileSync(environment.HELM_REGISTRY_CONFIG, JSON.stringify({ auths }), { mode: 0o600 });
  return { log, run: (call) => run({ ...call, environment }) };
}
