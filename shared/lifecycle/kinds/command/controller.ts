import { readKeptCheckout } from '../../../engine/commands/records/kept-checkout.ts';
import { fileOf } from '../../../engine/migrations/model/migration.ts';
import { listOutside } from '../../../engine/migrations/watch/outside-files.ts';
import { digestFiles, type SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandsPolicy } from '../../../model/config/policy.ts';
import type { EncryptedArtifact } from '../../../model/iac/encrypted-artifact.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { Teardown } from '../../../model/ledger/command-entry.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import { possibleTeardowns } from '../../../model/ledger/teardown.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { asKind } from '../../../model/op/line-kind.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import { modeOf } from '../../../model/run/mode.ts';
import { isSecretAllowed } from '../../../policy/authorize/authorize-lines.ts';
import { commandsOf } from '../../../policy/environment-defaults.ts';
import { environmentPolicy, policyOf } from '../../../policy/policy.ts';
import { opOf } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import type { PhaseLine } from '../../../store/runs/phase.ts';
import { protectedByPolicy } from '../../plan/protected-by-policy.ts';
import {
  type ControllerKind,
  type PlanContext,
  type RemovalContext,
  type RemovalNeeds,
  withoutPreparation,
} from '../definition/controller-kind.ts';
import { filesClaimedBy } from './claimed-files.ts';
import { withCommandFiles } from './command-files.ts';
import { findHeirs } from './find-heirs.ts';
import { passTeardowns, withPassedTeardowns } from './pass-teardowns.ts';
import { withMigrations } from './prepare-migrations.ts';
import { withRehearsals } from './prepare-rehearsals.ts';

export const commandController: ControllerKind = {
  ...withoutPreparation,
  configure: async ({ ports, run, loaded }, lines) =>
    withCommandSettings(
      lines,
      environmentPolicy(loaded.policy, run.environment).commands,
      (spec) => commandLineOf(ports, spec) !== undefined,
    ),
  keepsSource: (ports, spec) => spec.deferred === undefined && commandLineOf(ports, spec)?.destroy !== undefined,
  watchFiles: watchCommands,
  async checkHistory(context, lines, archive) {
    const { ports, run, loaded, ...purpose } = context;
    return withRehearsals(context, await withMigrations(ports, run, lines, loaded, { ...purpose, archive }));
  },
  prepareRemoval,
  async planTransfer(ports, run, selected) {
    const fates = await findHeirs(ports, run, selected);
    return (lines) => withPassedTeardowns(run, lines, fates);
  },
  async transfer(ports, run, selected) {
    const fates = await passTeardowns(ports, run, selected);
    return fates && ((lines) => withPassedTeardowns(run, lines, fates));
  },
};

const commandLineOf = (
  { registry }: Pick<Ports, 'registry'>,
  { adapter, op, params }: LineSpec,
): CommandLine | undefined => registry.find(adapter, op)?.command?.of(params);

const withCommandSettings = (
  lines: readonly PhaseLine[],
  settings: CommandsPolicy | undefined,
  isCommand: (spec: LineSpec) => boolean,
): PhaseLine[] =>
  lines.map((line) => {
    const { spec } = line;
    if (!settings || !isCommand(spec)) return line;
    return {
      ...line,
      spec: spec.kind === 'stack' ? { ...spec, command: settings } : { ...spec, kind: 'command', settings },
    };
  });

function teardownsIn(line: LedgerLine): Teardown[] {
  const entry = commandEntryIn(line);
  return entry ? possibleTeardowns(entry.record) : [];
}

async function prepareRemoval({ ports, run, selected, readPolicy }: RemovalContext): Promise<RemovalNeeds | undefined> {
  const destroying = new Set(selected.filter((line) => teardownsIn(line).length > 0).map(({ line }) => line));
  if (destroying.size === 0) return undefined;
  const read = await readPolicy();
  const policy = read ?? policyOf();
  const settings = read ? environmentPolicy(read, run.environment).commands : commandsOf({});
  const teardowns = selected.flatMap(teardownsIn);
  const { kept, archives } = await readableCheckouts(ports, teardowns);
  return {
    secrets: teardowns
      .flatMap(({ destroy }) => Object.values(destroy.secrets))
      .filter((address) => isSecretAllowed(policy, run.environment, address)),
    commitsOf: (line) =>
      teardownsIn(line).flatMap(({ commit, checkout }) => (checkout && kept[checkout.object] ? [] : commit)),
    keptOf: (line) => teardownsIn(line).flatMap(({ checkout }) => (checkout && archives.get(checkout.object)) ?? []),
    // A `destroy` command gets no credential of what these environments use.
    settings: { sources: kept, ...protectedByPolicy(policy) },
    configure: async (lines) => withCommandSettings(lines, settings, ({ id }) => destroying.has(id)),
  };
}

/** The kept files of these teardowns that can still be read, by object name. */
async function readableCheckouts(
  ports: Pick<Ports, 'objects' | 'keys' | 'mode'>,
  teardowns: readonly Teardown[],
): Promise<{ readonly kept: Record<string, EncryptedArtifact>; readonly archives: ReadonlyMap<string, Uint8Array> }> {
  const named = new Map(teardowns.flatMap(({ checkout }) => (checkout ? [[checkout.object, checkout] as const] : [])));
  const kept: Record<string, EncryptedArtifact> = {};
  const archives = new Map<string, Uint8Array>();
  for (const [name, checkout] of named) {
    const archive = await readKeptCheckout(ports, checkout);
    if (archive) kept[name] = checkout;
    // Only a local one can be a working tree, and a function's memory is limited.
    if (archive && modeOf(ports).readsCheckout) archives.set(name, archive);
  }
  return { kept, archives };
}

/** Uses all of the plan's lines, because `--only` must not change what a line watches. */
function watchCommands({ ports, loaded }: PlanContext, open: () => SourceTree): (spec: LineSpec) => LineSpec {
  let whole: string | undefined;
  let claimed: ReadonlySet<string> | undefined;
  return (spec) => {
    if (spec.kind !== 'command') return spec;
    const tree = open();
    whole ??= digestFiles(tree, tree.files.keys());
    const own = asKind('command', opOf(ports, spec)).command.of(spec.params);
    const near = own.migrations ? listOutside(tree, own).map(fileOf) : [];
    if (near.length > 0) claimed ??= filesClaimedBy(ports, tree, [...loaded.lines, ...(loaded.leftOut ?? [])]);
    const outside = near.filter((path) => !claimed?.has(path));
    return withCommandFiles(tree, whole, spec, own, outside);
  };
}
