import type { Initialized } from './init.fixture.ts';
import { textsOf } from './samples.fixture.ts';

/** The flag's arguments, and a test of whether the files or the output show its effect. */
type Use = readonly [args: string, hasEffect: (after: Initialized) => boolean];

const has = (text: RegExp) => (after: Initialized) => text.test(textsOf(after).join().replace(/#.*/g, ''));
const lacks = (text: RegExp) => (after: Initialized) => !has(text)(after);
const whenPlanning = (args: string): Use[] => [[args, ({ text }) => text.includes('No resources to adopt')]];

/** A text says why a flag cannot be ignored. */
export const uses: Readonly<Record<string, readonly Use[] | string>> = {
  '--database': [
    ['supabase', has(/adapter: supabase/)],
    ['none', lacks(/op: branch/)],
  ],
  '--database-variable': [['SHOP_URL', has(/SHOP_URL/)]],
  '--app-host': [
    ['netlify', has(/adapter: netlify/)],
    ['heroku', has(/recipe: heroku/)],
    ['none', lacks(/adapter: vercel/)],
  ],
  '--visibility': [
    ['private', has(/failure_output: shown/)],
    ['public', (after) => has(/commands:/)(after) && lacks(/failure_output: shown/)(after)],
  ],
  '--add-migrations': [['', has(/drizzle-kit/)]],
  '--production': [['migrate', has(/migrate-production/)]],
  '--ci': [['gitlab', ({ text }) => text.includes('To finish the setup')]],
  '--ci-source': [['acme/lockkeeper@v2', ({ text }) => /(Created|Updated) \.github/.test(text)]],
  '--adopt': [['API_URL', ({ text }) => text.includes('adopt')]],
  '--env': whenPlanning('preview'),
  '--pr': whenPlanning('7'),
  '--branch': whenPlanning('fix'),
  '--sha': whenPlanning('a'.repeat(40)),
  '--sim': whenPlanning(''),
  '--installation': whenPlanning('Lockkeeper'),
  '--local': whenPlanning(''),
  '--concurrency': whenPlanning('2'),
  '--memory': whenPlanning('4GiB'),
  '--stack': 'an alias of --installation',
  '--dry-run': 'tested below with every other flag',
  '--plan': 'every case passes it',
  '--json': 'the caller of every command prints the result',
  '--state-dir': 'it always selects the entry for .gitignore',
};
