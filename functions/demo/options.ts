import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { entries } from '../../infra/bundle.ts';
import { chapters } from './chapters.ts';
import { bundleOf } from './context/context.ts';

export interface DemoOptions {
  readonly json: boolean;
  readonly verbose: boolean;
  readonly keep: boolean;
  readonly help: boolean;
  readonly chapters: readonly string[];
  readonly bundles: string | undefined;
}

const names = chapters.map((chapter) => chapter.name);

export const usage = `npm start -- [options]

Demonstrates releases from pull request to receipt. The real handlers run on a local AWS emulator against simulated
Neon, Vercel, Clerk and GitHub. No account or network is needed. Exits 0 if every check passes.

  --verbose         print every step, what reviewers see, and the AWS requests with their cost
  --json            print only a JSON summary (use npm start --silent -- --json to hide npm's own output)
  --keep            keep the emulator running until Ctrl-C, and print its endpoints and example commands
  --chapter <name>  run one chapter and its prerequisites; repeatable
                    (${names.join(', ')})
  --bundles <dir>   use an existing build, such as dist, instead of bundling the sources
  --help            show this help
`;

export function readOptions(args: readonly string[]): DemoOptions | { readonly wrong: string } {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        json: { type: 'boolean', default: false },
        verbose: { type: 'boolean', default: false },
        keep: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
        bundles: { type: 'string' },
        chapter: { type: 'string', multiple: true, default: [] },
      },
    });
    const unknown = values.chapter.find((name) => !names.includes(name));
    if (unknown !== undefined) return { wrong: `unknown chapter ${unknown}; choose from: ${names.join(', ')}` };
    const { bundles, json, verbose, keep, help } = values;
    const files = bundles === undefined ? [] : [...entries, 'tool-job'].map((entry) => bundleOf(bundles, entry));
    const missing = files.find((file) => !existsSync(file));
    if (missing !== undefined)
      return { wrong: `${missing} does not exist; run \`npm run build\` and pass --bundles dist` };
    return { bundles, json, verbose, keep, help, chapters: values.chapter };
  } catch (error) {
    return { wrong: error instanceof Error ? (error.message.split('. ')[0] ?? error.message) : String(error) };
  }
}
