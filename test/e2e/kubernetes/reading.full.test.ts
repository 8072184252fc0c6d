import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { checkKustomization } from '../../../functions/tool-job/kubernetes/access/kustomization.ts';
import { explain } from '../../../functions/tool-job/kubernetes/helm/client/call.ts';
import { readValues } from '../../../functions/tool-job/kubernetes/helm/client/inputs.ts';
import { readManifests } from '../../../functions/tool-job/kubernetes/manifests/render.ts';
import type { Rollout } from '../../../functions/tool-job/kubernetes/rollout/rollout.ts';
import { type SourceTree, sourceTree } from '../../../shared/iac/checkout/tree.ts';
import { serializeObjects } from '../../../shared/iac/kubernetes/object.ts';
import { chartLine, readChartPlan } from '../../../shared/iac/kubernetes/tools/helm-values.fixture.ts';
import { maxBytes } from '../../../shared/input/limits.ts';
import type { ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { accepted, misparsed, refusedByHelm, refusedByPlan } from './yaml-forms.ts';

type Body = string | Buffer;

let folder = '';

function written(name: string, body: Body): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), body);
  return name;
}

function run(program: string, ...args: string[]): string {
  const env = { PATH: process.env['PATH'], HOME: folder, KUBECONFIG: join(folder, 'kubeconfig') };
  return execFileSync(program, args, { cwd: folder, env, encoding: 'utf8', stdio: 'pipe' });
}

/** Each value as a template sees it, with its Go type. */
function seenByChart(files: readonly Body[]): Record<string, string> {
  const flags = files.map((body, index) => `--values=${written(`values-${index + 1}.yaml`, body)}`);
  const rows = run('helm', 'template', 'chart', ...flags).matchAll(/^_(\w+): (.*)$/gm);
  return Object.fromEntries([...rows].map(([, name, seen = '']) => [name, Buffer.from(seen, 'base64').toString()]));
}

/** The files that a job gives Helm. */
function sent(values: string, file?: Body, warn = vi.fn()): string[] {
  const root = { varFiles: file === undefined ? [] : [written('own.yaml', file)] };
  return readValues({ work: { ...chartLine(values), root } as unknown as ToolWork, source: folder, warn });
}

const treeOf = (path: string, body: Body): SourceTree =>
  sourceTree({ files: [{ path, body: Buffer.from(body) }], gaps: [] });

const specsIn = (rows: string): unknown[] => rows.split('\n').flatMap((row) => (row ? [JSON.parse(row).spec] : []));

async function ourSpecs(body: Body, warn = vi.fn()): Promise<unknown[]> {
  const objects = await readManifests({ job: { warn } } as unknown as Rollout, treeOf('a.yaml', body), 'a.yaml');
  return specsIn(serializeObjects(objects));
}

const kubectlSpecs = (body: Body): unknown[] =>
  specsIn(run('kubectl', 'label', '--local', '-f', written('a.yaml', body), 'a=b', '-o', 'jsonpath={@}{"\\n"}'));

const mapOf = (forms: readonly string[]): string => forms.map((form, index) => `v${index}: ${form}\n`).join('');
const head = 'apiVersion: v1\nkind: Thing\nmetadata: { name: a }\n';
const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le');

const differences = (values: string): string[] =>
  readChartPlan(values).warnings.flatMap(({ message }) => (message.includes('but Helm would') ? [message] : []));

describe.skipIf(!hasCluster())('compared with the tools', { timeout: 300_000 }, () => {
  beforeAll(() => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'lockkeeper-reading-')));
    written('kubeconfig', 'apiVersion: v1\nkind: Config\n');
    written('chart/Chart.yaml', 'apiVersion: v2\nname: echo\nversion: 1.0.0\n');
    written(
      'chart/templates/a.yaml',
      '{{ range $k, $v := .Values }}\n_{{ $k }}: {{ printf "%T %#v" $v $v | b64enc }}{{ end }}',
    );
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('an inline value has a warning exactly if the chart sees another value or type', () => {
    const forms = [...misparsed, ...accepted];
    const [helms, ours] = [seenByChart([mapOf(forms)]), seenByChart(sent(mapOf(forms)))];
    const differing = forms.filter((_, index) => helms[`v${index}`] !== ours[`v${index}`]);

    expect(differing).toEqual(expect.arrayContaining(['no', '0644', '1.10']));
    expect(forms.filter((form) => differences(mapOf([form])).length > 0)).toEqual(differing);
  });

  it('a warning offers our reading and Helm’s, and either one ends it', () => {
    const advised = accepted.flatMap((form) => {
      const [, keeping, matching] =
        /`values.v0` .*write `(.+)` or `(.+)`$/.exec(differences(mapOf([form])).join()) ?? [];
      return keeping && matching ? [{ form, keeping, matching }] : [];
    });
    const all = (way: keyof (typeof advised)[0]): string => mapOf(advised.map((one) => one[way]));

    expect(advised.length).toBeGreaterThan(40);
    expect(sent(all('keeping'))).toEqual(sent(all('form')));
    expect(seenByChart(sent(all('matching')))).toEqual(seenByChart([all('form')]));
    expect([all('keeping'), all('matching')].flatMap((values) => readChartPlan(values).warnings)).toEqual([]);
  });

  it('what only one side accepts gives an error or a warning', () => {
    expect(refusedByPlan.filter((form) => readChartPlan(mapOf([form])).plan)).toEqual([]);
    for (const form of refusedByHelm) {
      expect(() => seenByChart([mapOf([form])])).toThrow('failed to parse');
      expect(differences(mapOf([form]))).toEqual([expect.stringContaining('Helm would refuse it')]);
    }
  });

  it('every form means the same in a values file and in a manifest', async () => {
    const forms = [...accepted, ...refusedByPlan];
    expect(seenByChart(sent('{}', mapOf(forms)))).toEqual(seenByChart([mapOf(forms)]));
    const manifest = forms
      .map((form, index) => `${head}spec:\n ${`v${index}: ${form}`.replaceAll('\n', '\n ')}\n`)
      .join('---\n');
    expect(await ourSpecs(manifest)).toEqual(kubectlSpecs(manifest));
  });

  it('values reach the chart even if they exactly fill Helm’s read buffer', () => {
    const filling = (name: string): string => `{"${name}":"${'x'.repeat(4088)}"}`;
    expect(Object.keys(seenByChart(sent(filling('a'), filling('b'))))).toEqual(['a', 'b']);
  });

  const sample = `${head}spec: { a: é😀, b: 1, b: 2 }\n---\n${head}spec:\n  c: |\n    one\n    two\n`;

  it.each<[string, Body]>([
    ['a byte order mark on each document', `\uFEFF${sample.replace('---\n', '---\n\uFEFF')}`],
    ['CRLF', sample.replaceAll('\n', '\r\n')],
    ['CR', sample.replace('one\n', 'one\r')],
    ['no final line break', sample.trimEnd()],
    ['empty documents', `---\n# none\n---\n${sample}...\n---\n`],
    ['UTF-16LE', utf16(sample.replaceAll('\n', '\r\n'))],
    ['UTF-16BE', utf16(sample).swap16()],
  ])('a file may have %s', async (_, body) => {
    expect(seenByChart(sent('{}', body))['spec']).toContain('{"a":"é😀", "b":2, "c":"one\\ntwo\\n"}');
    expect(await ourSpecs(body)).toEqual(kubectlSpecs(body));
  });

  it('a manifest may be a series of JSON objects', async () => {
    const object = { apiVersion: 'v1', kind: 'Thing', metadata: { name: 'a' }, spec: ['"}\\', '{'] };
    const body = `\uFEFF${JSON.stringify(object, null, '\t').repeat(2)}`;
    expect(await ourSpecs(body)).toEqual(kubectlSpecs(body));
  });

  it('an empty file adds nothing', async () => {
    const empty = ['', '\uFEFF', '# none', utf16('')];
    expect(seenByChart(empty.flatMap((body) => sent('a: 1', body)))).toEqual({ a: 'float64 1' });
    for (const body of empty) expect(await ourSpecs(body)).toEqual([]);
  });

  it('bytes that are not UTF-8 are never replaced silently', async () => {
    const [body, warn] = [Buffer.from(`${head}spec: CANARY café\n`, 'latin1'), vi.fn()];
    expect(() => seenByChart([body])).toThrow('UTF-8');
    expect(() => sent('{}', body)).toThrow(/^own.yaml is not UTF-8 at line 4. Save it as UTF-8.$/);
    expect(await ourSpecs(body, warn)).toEqual(kubectlSpecs(body));
    expect(seenByChart(sent('{}', Buffer.from('a: 1 # café\n', 'latin1'), warn))).toEqual({ a: 'float64 1' });
    expect(warn.mock.calls.map(([{ message }]) => message)).toEqual([
      'a.yaml is not UTF-8 at line 4, so some characters become U+FFFD. Save it as UTF-8.',
      'own.yaml is not UTF-8 at line 1. Save it as UTF-8.',
    ]);
    expect(() => sent('{}', utf16(sample).subarray(0, -1))).toThrow('own.yaml is not UTF-8 or UTF-16');
  });

  it.each([
    ['a: 1\nb: CANARY: c\n', 'File 1 of `values_files` is not valid YAML near line 2.'],
    ['- CANARY\n', 'Helm cannot read file 1 of `values_files` as a YAML map.'],
  ])('the values file %j is explained', async (body, message) => {
    const render = async (): Promise<unknown> => seenByChart(sent('{}', body));
    expect(await render().catch(({ stderr }) => explain(stderr))).toBe(message);
  });

  it.each<[string, Body]>([
    ['UTF-16', utf16('resources: [gone.yaml]\r\n')],
    ['a repeated key', '\uFEFFresources: []\rresources: [gone.yaml]\r'],
    ['a late merge', 'resources: []\n<<: { resources: [gone.yaml] }\n'],
  ])('a kustomization with %s is checked for the files that Kustomize loads', (_, body) => {
    const path = written('app/kustomization.yaml', body);
    expect(() => run('kubectl', 'kustomize', './app')).toThrow("accumulating resources from 'gone.yaml'");
    expect(() => checkKustomization(treeOf(path, body), 'app')).toThrow('names gone.yaml');
  });

  it('a file above its limit is refused before it is parsed', async () => {
    const above = (limit: number): Buffer => Buffer.alloc(limit + 1, '[');
    const tree = treeOf('app/kustomization.yaml', above(maxBytes.kustomization));
    expect(() => sent('{}', above(maxBytes.valuesFile))).toThrow('own.yaml is larger than 4 MiB');
    expect(() => checkKustomization(tree, 'app')).toThrow('larger than 4 MiB');
    await expect(ourSpecs(above(maxBytes.manifests))).rejects.toThrow('a.yaml is larger than 16 MiB');
  });
});
