import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { generatedFrom, page, table } from './markdown.ts';

const root = join(import.meta.dirname, '..', '..');

/** An assumption that the simulator makes about a provider. */
interface Assumption {
  /** A letter for the provider, and a number. */
  readonly id: string;
  readonly text: string;
  /** Whether the provider's published description says so. */
  readonly verified: 'yes' | 'no' | 'in part';
}

export interface ProviderAssumptions {
  /** Relative to the repository root. */
  readonly file: string;
  /** The simulated API and the sources used for verification. */
  readonly about: string;
  readonly assumptions: readonly Assumption[];
}

/** Parses the header comment of each `routes.ts`. @throws Error if an assumption has no verification status. */
export const readAssumptions = (): readonly ProviderAssumptions[] =>
  globSync('infra/simulator/*/routes.ts', { cwd: root })
    .sort()
    .map((file) => assumptionsIn(file, readFileSync(join(root, file), 'utf8')));

/** @param source begins with a comment: what the fake is, then `- <id> <text>` for each assumption. */
export function assumptionsIn(file: string, source: string): ProviderAssumptions {
  const [, comment = ''] = /^\/\*\*([\s\S]*?)\*\//.exec(source) ?? [];
  const lines = comment.split('\n').map((line) => line.replace(/^\s*\*\s?/, '').trim());
  const [about = '', ...entries] = lines.join(' ').split(/\s- (?=[A-Z]\d+\s)/);
  return {
    file,
    about: about.trim().replace(/:$/, '.'),
    assumptions: entries.map((entry) => assumptionOf(file, entry.trim())),
  };
}

function assumptionOf(file: string, entry: string): Assumption {
  const [, id = '', text = ''] = /^([A-Z]\d+)\s+([\s\S]*)$/.exec(entry) ?? [];
  return { id, text, verified: verdict(file, id, text) };
}

/** Derives the status from phrases such as "verified" and "not verified". */
function verdict(file: string, id: string, text: string): Assumption['verified'] {
  const no =
    /\bnot verified\b|\bverified\b[^.]*\bnot\b|\bthe rest is not\b|\b(?:status|codes?) \(?\d*\)? ?(?:is )?not\b/i.test(
      text,
    );
  const yes = /(?<!\bnot )\bverified\b/i.test(text);
  if (!yes && !no) throw new Error(`${file}: ${id} does not say whether it is verified`);
  return yes && no ? 'in part' : yes ? 'yes' : 'no';
}

/** Generates `infra/simulator/assumptions.md`. */
export function assumptionsPage(): string {
  const all = readAssumptions();
  const counted = (verified: Assumption['verified']) =>
    all.flatMap(({ assumptions }) => assumptions).filter((one) => one.verified === verified).length;
  return page(
    generatedFrom('the header comments of `infra/simulator/*/routes.ts`'),
    '# Simulator assumptions',
    `The provider simulators share no code with the adapters. Of their assumptions, ${counted('yes')} are verified against published sources, ${counted('in part')} in part and ${counted('no')} not at all. None was tested against a real account.`,
    ...all.map(
      ({ file, about, assumptions }) =>
        `## \`${file}\`\n\n${about}\n\n${table(
          ['ID', 'Assumption', 'Verified'],
          assumptions.map(({ id, text, verified }) => [id, text, verified]),
        )}`,
    ),
  );
}
