import { z } from 'zod';
import { tryParseJson } from '../../../shared/json/json-value.ts';
import { type Finding, findingText, maxFindings } from '../../../shared/model/iac/conftest-work.ts';
import { compareTexts } from '../../../shared/text/compare.ts';
import type { ToolExit } from '../process/run-tool.ts';

const messages = z.array(z.object({ msg: z.string(), metadata: z.record(z.string(), z.unknown()).optional() }));

/** `conftest test --output json`: one entry for each namespace. */
const output = z.array(
  z.object({
    namespace: z.string(),
    successes: z.number(),
    failures: messages.default([]),
    warnings: messages.default([]),
    exceptions: z.array(z.unknown()).default([]),
  }),
);
export type NamespaceResults = z.infer<typeof output>;

/** Undefined unless Conftest finished. It exits with 1 both for a denial and for an error, which prints no results. */
export function parseResults(end: ToolExit): NamespaceResults | undefined {
  if (end.end !== 'exited') return undefined;
  const { data } = output.safeParse(tryParseJson(end.stdout.toString('utf8')));
  return end.exit === (data?.some(({ failures }) => failures.length > 0) ? 1 : 0) ? data : undefined;
}

/** Conftest succeeds when it finds nothing to evaluate, as after a misspelled namespace or rule name. */
export function whyNoRules(results: NamespaceResults, wanted: readonly string[]): string | undefined {
  const evaluated = results
    .filter((one) => one.successes + one.failures.length + one.warnings.length + one.exceptions.length > 0)
    .map(({ namespace }) => namespace);
  const empty = wanted.find((namespace) => !evaluated.includes(namespace));
  if (empty !== undefined) return `the namespace ${empty} has no deny, violation or warn rule`;
  return evaluated.length === 0 ? 'the policies have no deny, violation or warn rule' : undefined;
}

/** @param line the stack whose plan was the input. Otherwise a rule may name the line itself. */
export function findingsIn(results: NamespaceResults, mask: (text: string) => string, line?: string): Finding[] {
  const shown = (value: unknown): string | undefined =>
    typeof value === 'string' ? findingText(mask(value).replace(/\s+/g, ' ').trim()) : undefined;
  return results.flatMap(({ namespace, failures, warnings }) =>
    [...failures, ...warnings].map(({ msg, metadata = {} }, at) => ({
      verdict: at < failures.length ? 'deny' : 'review',
      rule: findingText(String(metadata['query'] ?? namespace).replace(/^data\./, '')),
      message: shown(msg) ?? '',
      line: line ?? shown(metadata['line']),
      resource: shown(metadata['resource'] ?? metadata['address']),
    })),
  );
}

const rank = ({ verdict, rule }: Finding): number => (verdict === 'deny' ? 0 : rule === undefined ? 1 : 2);

/** Sorts findings, since Conftest's order varies, and keeps the strictest that fit. */
export function strictestFindings(all: readonly Finding[]): Finding[] {
  const sorted = [...new Map(all.map((one) => [JSON.stringify(one), one]))]
    .sort(([textA, a], [textB, b]) => rank(a) - rank(b) || compareTexts(textA, textB))
    .map(([, one]) => one);
  const [next, ...rest] = sorted.slice(maxFindings - 1);
  if (!next || rest.length === 0) return sorted;
  const message = `${rest.length + 1} more findings are not shown`;
  return [...sorted.slice(0, maxFindings - 1), { verdict: next.verdict, rule: 'findings', message }];
}
