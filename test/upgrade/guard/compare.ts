import type { Facts } from './facts.ts';
import { absent, type Fields, type Loss, losses } from './shape.ts';

/** What one step of a scenario or workflow did. */
export interface Observation {
  /** A scenario's step number, or the name of a workflow's step. */
  readonly step: string;
  /** Exit codes, runs, jobs and the target's state. A new field is a difference. */
  readonly exact: Facts;
  /** What programs read. It may gain fields. */
  readonly extensible: Fields;
}

export interface Difference extends Loss {
  readonly step: string;
}

export interface AllowedDifference {
  readonly release: string;
  /** The steps by scenario file or workflow. Each must have the difference. */
  readonly steps: Readonly<Record<string, readonly (number | string)[]>>;
  /** Each also covers the fields below it, and must match in one of those steps. `*` stands for any text. */
  readonly fields: readonly string[];
  /** Why the old result was wrong, or why nothing that relied on it breaks. */
  readonly reason: string;
}

export function differences(released: readonly Observation[], today: readonly Observation[]): Difference[] {
  const steps = new Set([...released, ...today].map(({ step }) => step));
  return [...steps].flatMap((step) => {
    const [was, is] = [released, today].map((observations) => observations.find((seen) => seen.step === step));
    if (!was || !is) return [{ step, field: 'step', released: was ? 'ran' : absent, today: is ? 'ran' : absent }];
    const { unplayable } = is.exact;
    if (unplayable) return [{ step, field: 'unplayable', released: 'ran', today: unplayable }];
    const changes = Object.keys({ ...was.exact, ...is.exact })
      .filter((field) => was.exact[field] !== is.exact[field])
      .map((field) => ({ field, released: was.exact[field] ?? absent, today: is.exact[field] ?? absent }));
    return [...changes, ...losses(was.extensible, is.extensible)].map((change) => ({ step, ...change }));
  });
}

function matches(pattern: string, field: string): boolean {
  const parts = pattern.split('*').map((part) => part.replace(/\W/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}($|[.[])`).test(field);
}

/** One line for each difference that is not allowed, and for each part of an entry that allows nothing. */
export function violations(
  release: string,
  subject: string,
  found: readonly Difference[],
  allowed: readonly AllowedDifference[],
): string[] {
  const entries = allowed
    .filter((entry) => entry.release === release && subject in entry.steps)
    .map(({ steps, fields, reason }) => {
      const own = steps[subject]?.map(String) ?? [];
      const covered = found.filter(
        ({ step, field }) => own.includes(step) && fields.some((pattern) => matches(pattern, field)),
      );
      const unused = [
        ...own.filter((step) => !covered.some((difference) => difference.step === step)).map((step) => `step ${step}`),
        ...fields.filter((pattern) => !covered.some(({ field }) => matches(pattern, field))),
      ];
      return {
        covered,
        stale: unused.map((part) => `${subject}: ${part} no longer differs, but is allowed: ${reason}`),
      };
    });
  return [
    ...found
      .filter((difference) => !entries.some(({ covered }) => covered.includes(difference)))
      .map(
        ({ step, field, released, today }) =>
          `${subject}, step ${step}, ${field}: ${released} in ${release}, ${today} today`,
      ),
    ...entries.flatMap(({ stale }) => stale),
  ];
}
