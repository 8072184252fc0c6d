/** A program for the real Pulumi. Its resources are files, and its state is in a folder, so it needs no network. */
import { execFile } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Files } from '../../support/tools/git/repository.ts';

const sdk = process.env['LOCKKEEPER_TEST_PULUMI_SDK'] ?? '';

export const passphrase = 'a made-up passphrase';

/**
 * `new File(name, { text, mode, note }, options)` keeps `text` and `mode` as JSON in the folder that `LIVE` names. An update writes both, as
 * a provider that sends the whole resource does. The provider ignores `note`, and refuses the text `refused`.
 */
const resource = `const pulumi = require('@pulumi/pulumi');
const provider = {
  async create({ name, text, mode = 'plain' }) {
    if (text === 'refused') throw new Error('the provider refuses this text');
    require('fs').writeFileSync(process.env.LIVE + '/' + name, JSON.stringify({ text, mode }));
    return { id: name, outs: { name, text, mode } };
  },
  async read(id, props) {
    const [fs, path] = [require('fs'), process.env.LIVE + '/' + id];
    return fs.existsSync(path) ? { id, props: { ...props, name: id, ...JSON.parse(fs.readFileSync(path, 'utf8')) } } : {};
  },
  async diff(id, old, { text, mode = 'plain' }) {
    return { changes: old.text !== text || old.mode !== mode };
  },
  async update(id, old, now) {
    return this.create(now);
  },
  async delete(id) {
    require('fs').rmSync(process.env.LIVE + '/' + id, { force: true });
  },
};
exports.File = class extends pulumi.dynamic.Resource {
  constructor(name, props, options) {
    super(provider, name, { name, text: undefined, ...props }, options);
  }
};
`;

/** The files of the project `shop`. `body` can use `pulumi`, `config` and `File`. */
export const programFiles = (body: string, folder = 'app'): Files => ({
  [`${folder}/Pulumi.yaml`]: 'name: shop\nruntime: { name: nodejs, options: { typescript: false } }\n',
  [`${folder}/package.json`]: JSON.stringify({
    name: 'shop',
    main: 'index.js',
    dependencies: { '@pulumi/pulumi': `file:${sdk}/@pulumi/pulumi` },
  }),
  [`${folder}/file.js`]: resource,
  [`${folder}/index.js`]: `const pulumi = require('@pulumi/pulumi');
const { File } = require('./file');
const config = new pulumi.Config();
${body}
`,
});

/** A backend and the live files, below one folder. */
export interface Backend {
  readonly live: string;
  /** For the policy's `stacks.env`. It lacks the passphrase. */
  readonly env: Readonly<Record<string, string>>;
  /** Runs Pulumi by hand in a project's folder, and returns its standard output. */
  pulumi(project: string, ...args: string[]): Promise<string>;
}

export function openBackend(folder: string): Backend {
  const [states, live] = [join(folder, 'states'), join(folder, 'live')];
  for (const made of [states, live]) mkdirSync(made, { recursive: true });
  const env = {
    PULUMI_BACKEND_URL: pathToFileURL(states).href,
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: 'true',
    NPM_CONFIG_OFFLINE: 'true',
    NPM_CONFIG_IGNORE_SCRIPTS: 'true',
    LIVE: live,
  };
  const byHand = {
    ...env,
    PATH: process.env['PATH'],
    HOME: folder,
    NODE_PATH: sdk,
    PULUMI_CONFIG_PASSPHRASE: passphrase,
    PULUMI_SKIP_UPDATE_CHECK: 'true',
  };
  return {
    live,
    env,
    pulumi: async (cwd, ...args) =>
      (await promisify(execFile)('pulumi', [...args, '--non-interactive'], { cwd, env: byHand })).stdout,
  };
}

/** What each environment of the policy needs. The CLI must have the passphrase in `PHRASE`. */
export const stackSettings = ({ env }: Backend): object => ({
  stacks: { env, secrets: { PULUMI_CONFIG_PASSPHRASE: 'env://PHRASE' } },
});
