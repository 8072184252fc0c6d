import { registry } from '../../../adapters/registry.ts';
import type { StackLine } from '../../../model/op/kinds.ts';
import type { PlanParseResult } from '../../../plan/read/parse.ts';
import { readPlan } from '../../../plan/read/read.ts';
import { resolveParams } from '../../../plan/resolve.ts';
import { release } from './helm-op.ts';

const start = `version: 1
providers: { neon: { project: shop } }
changes:
- { id: db, adapter: neon, op: branch }
- id: app
  adapter: helm
  op: release
  chart: chart
  name: shop
  namespace: shop
  kubeconfig: { secret: env://KUBECONFIG }
  values:
`;

/** Reads a plan whose line `app` has this text under `values`, from line 13. */
export const readChartPlan = (values: string): PlanParseResult =>
  readPlan(start + values.replace(/(?<=^|\n)(?=[^\n])/g, '    '), 'plan', registry);

/** What that line gives its job. Every secret is `CANARY-secret`, and every output is `output`. */
export function chartLine(values: string): StackLine {
  const { plan, problems } = readChartPlan(values);
  if (!plan) throw new Error(JSON.stringify(problems));
  const sources = { secret: () => 'CANARY-secret', output: () => ({ value: 'output', sensitive: false }) };
  return release.stack?.of(resolveParams(plan.lines[1]?.params ?? {}, sources)) as StackLine;
}
