import { stackTools } from '../../iac/stack-tools.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { resourceOf } from '../../model/approval/differences.ts';
import { type Effect, isWrite, sortEffects } from '../../model/approval/effect.ts';
import type { PlanDocument, PlannedLine } from '../../model/approval/plan-document.ts';
import type { EncryptedArtifact } from '../../model/iac/encrypted-artifact.ts';
import { commandJobOf } from '../../model/kinds/command.ts';
import { stackJobOf } from '../../model/kinds/stack.ts';
import { isPlanning } from '../../model/phase/phase.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { withDetails } from '../../store/runs/lines/line-detail.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';

/** What Conftest evaluates for one plan digest. */
export interface PlanInputs {
  /** The documented plan JSON (docs/reference/gates.md#lockkeepers-plan). Add fields to it, but never rename one. */
  readonly plan: object;
  /** Terraform's plans. */
  readonly stacks: readonly { readonly line: string; readonly json: EncryptedArtifact }[];
  /** Lines whose values or Terraform plan are not available. */
  readonly missing: readonly string[];
}

const writesOf = (effects: readonly Effect[] = []): string => canonicalJson(sortEffects(effects.filter(isWrite)));

/** Collects the inputs from the run's lines. A result counts only if it has the effects that the digest covers. */
export async function collectInputs(ports: Ports, run: Run, document: PlanDocument): Promise<PlanInputs> {
  const stored = await withDetails(ports, await readLinesOfRound(ports.table, run));
  const byId = new Map(stored.filter(isPlanning).map((line) => [line.spec.id, line]));
  const lines = document.lines.map((planned) => {
    const found = byId.get(planned.id);
    return { planned, line: writesOf(found?.result?.effects) === writesOf(planned.effects) ? found : undefined };
  });
  const writing = lines.filter(({ planned }) => planned.effects.some(isWrite));
  const lacksJson = ({ spec, result }: RunLine): boolean =>
    spec.adapter === stackTools.terraform.op.adapter && result?.kind === 'stack' && !result.record.json;
  return {
    plan: {
      format: 'lockkeeper.plan.v1',
      kind: document.kind ?? 'apply',
      repository: `${run.repository.owner}/${run.repository.name}`,
      plan: document.plan.name,
      environment: document.environment,
      scope: document.scope,
      commit: document.commit,
      lines: lines.map(({ planned, line }) => lineInput(ports, planned, line, document.environment)),
    },
    stacks: writing.flatMap(({ planned, line }) => {
      const json = stackJobOf(line?.result)?.json;
      return json ? [{ line: planned.id, json }] : [];
    }),
    missing: writing.filter(({ line }) => !line || lacksJson(line)).map(({ planned }) => planned.id),
  };
}

function lineInput(
  { redactor }: Pick<Ports, 'redactor'>,
  { id, adapter, op, effects }: PlannedLine,
  line: RunLine | undefined,
  environment: string,
): object {
  const forecast = commandJobOf(line?.result)?.forecast;
  return {
    id,
    adapter,
    op,
    ...(line?.spec.recipe && { recipe: line.spec.recipe.name }),
    environment: line?.spec.writes ?? environment,
    status: line?.result?.status ?? 'pending',
    effects: effects.filter(isWrite).map((effect) => ({
      resource: resourceOf(effect),
      action: effect.action,
      paths: effect.paths.map(({ path }) => path),
      waitsFor: effect.waitsFor,
    })),
    changes: redactor.maskJson(line?.result?.changes ?? []),
    ...(forecast && { forecast: redactor.maskJson(forecast) }),
  };
}
