import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { entries } from '../../../infra/bundle.ts';
import { chapters } from './chapters.ts';
import { bundleOf } from './world.ts';

export interface StoryOptions {
  readonly json: boolean;
  readonly keep: boolean;
  readonly help: boolean;
  readonly chapters: readonly string[];
  readonly bundles: string | undefined;
}

export const usage = `npm start -- [options]

Tells one release from a pull request to a receipt: real handlers, queues and conditional writes on an embedded AWS stack,
against a fake Neon, Vercel, Clerk and GitHub. No account, no network. Ends with exit code 0 when every chapter ended as it should.

  --json            the same story as one JSON document, and nothing else, on standard output
                    (npm prints two lines of its own before it, unless it is called as npm start --silent -- --json)
  --keep            leaves everything up, prints where it listens and what to try, and waits for Ctrl-C
  --chapter <name>  tells one chapter, with those it builds on; may be given several times
                    (${chapters.map((chapter) => chapter.name).join(', ')})
  --bundles <dir>   runs the functions of an existing build, such as dist, instead of bundling the sources
  --help            this text
`;

export function readOptions(args: readonly string[]): StoryOptions | { readonly wrong: string } {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        json: { type: 'boolean', default: false },
        keep: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
        bundles: { type: 'string' },
        chapter: { type: 'string', multiple: true, default: [] },
      },
    });
    const unknown = values.chapter.find((name) => !chapters.some((chapter) => chapter.name === name));
    if (unknown !== undefined) return { wrong: `unknown chapter ${unknown}; choose from: ${chapters.map((chapter) => chapter.name).join(', ')}` };
    const { bundles } = values;
    const missing = bundles === undefined ? undefined : [...entries, 'tool-job'].map((entry) => bundleOf(bundles, entry)).find((file) => !existsSync(file));
    if (missing !== undefined) return { wrong: `${missing} does not exist; run \`npm run build\` and pass --bundles dist` };
    return { bundles, json: values.json, keep: values.keep, help: values.help, chapters: values.chapter };
  } catch (error) {
    return { wrong: error instanceof Error ? (error.message.split('. ')[0] ?? error.message) : String(error) };
  }
}
