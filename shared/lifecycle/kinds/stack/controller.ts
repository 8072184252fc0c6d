import { programsOfStack, usageOf, watchStack } from '../../../engine/stacks/files/stack-files.ts';
import { kubeconfigSecret } from '../../../engine/stacks/state/inputs.ts';
import { advised } from '../../../errors/advice.ts';
import { orUndefined } from '../../../errors/error.ts';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { readsAmong } from '../../../iac/usage/stack-reads.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { ActiveLine } from '../../../model/config/plan.ts';
import { reachable } from '../../../model/config/reachable.ts';
import { stackEntriesIn } from '../../../model/kinds/stack.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import { asKind } from '../../../model/op/line-kind.ts';
import type { StackLinks } from '../../../model/run/lines/stack-job.ts';
import { outputsIn } from '../../../plan/references.ts';
import { isSecretAllowed } from '../../../policy/authorize/authorize-lines.ts';
import { policyOf } from '../../../policy/policy.ts';
import { isStack, opOf } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import {
  type ControllerKind,
  type RemovalContext,
  type RemovalNeeds,
  withoutPreparation,
} from '../definition/controller-kind.ts';
import { releasesOfRemoval, withScopeReleases } from './scope-releases.ts';
import { stackSecrets, withStackSettings, withStacks } from './settings.ts';

export const stackController: ControllerKind = {
  ...withoutPreparation,
  policySecrets: stackSecrets,
  async configure({ ports, run, loaded, predecessor }, lines) {
    const links = stackLinks(ports, loaded.lines);
    const configured = await withStacks(ports, run, lines, loaded.policy, (spec) => isStack(ports, spec));
    const linked = configured.map(({ spec, after }) => ({
      spec: spec.kind === 'stack' ? { ...spec, ...definedFields({ links: links.get(spec.id) }) } : spec,
      after,
    }));
    return withScopeReleases(ports, run, linked, loaded, predecessor);
  },
  watchFiles({ ports, loaded }, open) {
    let reads: ReadonlyMap<string, readonly string[]> | undefined;
    return (spec) => {
      if (spec.kind !== 'stack') return spec;
      const { stack } = asKind('stack', opOf(ports, spec));
      const setting = spec.params['when_changed'];
      const watched = setting === true || Array.isArray(setting) ? watchStack(open(), stack, spec) : undefined;
      const programs = programsOfStack(open, stack, spec);
      reads ??= stackReads(ports, loaded.lines, open);
      const undeclared = reads.get(spec.id)?.filter((id) => !spec.links?.upstream.includes(id)) ?? [];
      return {
        ...spec,
        ...(spec.links && undeclared.length > 0 && { links: { ...spec.links, undeclared } }),
        settings: { ...spec.settings, ...definedFields({ watched, programs }) },
      };
    };
  },
  prepareRemoval,
  refuseRecreate: (line) => ({
    code: 'USAGE',
    message: `Line ${line.line} is a stack and cannot be recreated by Lockkeeper.`,
    ...advised(
      stackEntriesIn(line).some(({ record }) => record.root.name !== undefined)
        ? 'Delete its objects or uninstall it by hand. The next apply creates them again.'
        : {
            verb: 'apply',
            flags: { only: line.line, replace: { blank: 'address' } },
            to: 'replace one of its resources',
          },
    ),
  }),
};

/** An adopted stack is never destroyed. */
const createdStacks = (line: LedgerLine): StackEntry[] =>
  stackEntriesIn(line).filter(({ createdBy }) => createdBy !== 'adopted');

async function prepareRemoval({ ports, run, selected, readPolicy }: RemovalContext): Promise<RemovalNeeds | undefined> {
  const holding = new Set(selected.filter((line) => stackEntriesIn(line).length > 0).map(({ line }) => line));
  if (holding.size === 0) return undefined;
  const policy = (await readPolicy()) ?? policyOf();
  const entries = selected.flatMap(createdStacks);
  const kubeconfigs = entries.flatMap((entry) => kubeconfigSecret(ports, entry) ?? []);
  const releases = await releasesOfRemoval(ports, run, entries);
  return {
    secrets: [
      ...stackSecrets(policy, run),
      ...kubeconfigs.filter((address) => isSecretAllowed(policy, run.environment, address)),
    ],
    commitsOf: (line) => createdStacks(line).map(({ record }) => record.commit),
    otherCommits: releases.releasesAt === undefined ? [] : [releases.releasesAt],
    async configure(lines) {
      const configured = await withStacks(ports, run, lines, policy, ({ id }) => holding.has(id));
      return configured.map((line) => withStackSettings(line, releases));
    },
  };
}

/** The stacks that each one's code reads. A line with invalid parameters is left out: its job reports them. */
function stackReads(
  ports: Pick<Ports, 'registry'>,
  lines: readonly ActiveLine[],
  open: () => SourceTree,
): ReadonlyMap<string, readonly string[]> {
  const stacks = lines
    .filter((line) => isStack(ports, line))
    .flatMap((line) => {
      const usage = orUndefined(() => usageOf(asKind('stack', opOf(ports, line)).stack, { params: line.params }));
      return usage && !usage[0].cluster ? [[line.id, usage[0]] as const] : [];
    });
  return stacks.length > 1 ? readsAmong(open(), new Map(stacks)) : new Map();
}

function stackLinks(ports: Pick<Ports, 'registry'>, lines: readonly ActiveLine[]): ReadonlyMap<string, StackLinks> {
  const stacks = lines.filter((line) => isStack(ports, line));
  const needs = new Map(lines.map((line) => [line.id, line.needs]));
  const references = lines.flatMap(({ params }) => outputsIn(params));
  const linked = stacks.map(({ id, dependsOn }) => {
    const reached = reachable(dependsOn ?? [], (needed) => needs.get(needed));
    return { id, upstream: stacks.map((stack) => stack.id).filter((other) => reached.has(other)) };
  });
  const awaited = new Set(linked.flatMap(({ upstream }) => upstream));
  const usedOf = (id: string): string[] => [
    ...new Set(references.filter(({ line }) => line === id).map(({ output }) => output)),
  ];
  return new Map(
    linked.map(({ id, upstream }) => [id, { upstream, hasDownstream: awaited.has(id), usedOutputs: usedOf(id) }]),
  );
}
