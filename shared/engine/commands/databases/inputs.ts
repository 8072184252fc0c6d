/** What a command depends on, and why it has to run again. */

import { together } from '../../../async/together.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { Params } from '../../../model/config/plan.ts';
import { commandSettingsOf } from '../../../model/kinds/command.ts';
import type { CommandAttempt, CommandInputs } from '../../../model/ledger/command-entry.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import { type ResourceMark, resourceMarks } from '../../../model/ledger/resource-marks.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { traitsOfKind } from '../../../model/op/line-kind.ts';
import { declaredOutputs } from '../../../model/op/op.ts';
import { hashOfValue, type Value } from '../../../model/op/value.ts';
import { isPlanning } from '../../../model/phase/phase.ts';
import { leaves } from '../../../plan/resolve.ts';
import { opOf } from '../../../runtime/line-call.ts';
import { compareFingerprints, fingerprint } from '../../../secrets/fingerprint.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { hasGainedMigrations, skippedIn } from '../../migrations/attempts/marks.ts';
import { readProducer } from '../../values/carried-outputs.ts';
import type { LineDependency } from '../../values/inputs.ts';
import type { CommandContext } from '../records/context.ts';
import { addressesIn, type CommandDatabase, unreachedMarks } from './new-database.ts';
import { withRelays } from './relayed-database.ts';

interface DependencyMark extends ResourceMark {
  /** The run that replaced the resource, or plans to. */
  readonly replacedIn?: string | undefined;
}

export interface CurrentInputs {
  readonly inputs: CommandInputs;
  readonly marks: readonly DependencyMark[];
  readonly databases: readonly CommandDatabase[];
  /** Variables whose value is not known yet, or no longer. */
  readonly unknown: readonly { readonly path: string; readonly value: Value }[];
}

export async function readInputs(job: CommandContext, command: CommandLine): Promise<CurrentInputs> {
  const { ports, run, line, op, params } = job;
  const { migrations, once } = command;
  const env = leaves({ env: params['env'] ?? {}, ...definedFields({ target: params['target'] }) });
  const before = await linesBefore(job);
  const dependencies = await together(before.map((needed) => dependencyOf(job, needed)));
  const marks = dependencies.flatMap((dependency) => dependency.marks);
  const { tree, watched, links, files, scripts, history } = commandSettingsOf(line.spec) ?? {};
  const values = env.flatMap(({ value }) => (value.kind === 'known' ? String(value.value) : []));
  const upstream = dependencies.flatMap((dependency) => dependency.database ?? []);
  const databases = withRelays(job, command, upstream, before);
  const addresses = addressesIn(values);
  const unseeded = once && !migrations ? unreachedMarks(databases, addresses) : [];
  const recorded = marks.filter(({ name }) => !unseeded.includes(name));
  const inputs = {
    commit: run.commit,
    definition: definitionOf(op, line.spec.params, command),
    env: Object.fromEntries(
      env.flatMap(({ path, value }) =>
        value.kind === 'known' ? [[path, fingerprint(ports.keys.fingerprint, hashOfValue(value.value))]] : [],
      ),
    ),
    ...definedFields({ tree, watched, links, files, scripts, migrations: history?.record }),
    ...((migrations || once) && { addresses }),
    resources: Object.fromEntries(recorded.map(({ name, digest }) => [name, digest])),
  };
  return { inputs, marks, databases, unknown: env.filter(({ value }) => value.kind !== 'known') };
}

export function definitionOf(op: CommandContext['op'], params: Params, command: CommandLine): string {
  const { repeatable: _repeatable, watches: _watches, migrations: _migrations, once: _once, ...texts } = command;
  const outputs = Object.entries(declaredOutputs(op, params)).map(([name, output]) => [name, !!output.sensitive]);
  return sha256(canonicalJson([texts, Object.fromEntries(outputs)]));
}

/** The line's dependencies, and the databases that it depends on through them. */
async function linesBefore({ ports, run, line, needs }: CommandContext): Promise<LineDependency[]> {
  const indirect = (commandSettingsOf(line.spec)?.databases?.upstream ?? []).filter(
    (id) => !line.spec.needs.includes(id),
  );
  const found = await together(indirect.map((id) => readProducer(ports, run.id, id)));
  return [...needs, ...found.flatMap((producer) => (producer?.result ? producer : []))];
}

async function dependencyOf(
  { ports, run, scope, line }: CommandContext,
  { spec, result }: LineDependency,
): Promise<{ readonly marks: DependencyMark[]; readonly database?: CommandDatabase }> {
  const ledger = await readLedgerLine(ports.table, scope, spec.id);
  const entries = (ledger?.entries ?? []).filter((entry) => !entry.orphan && traitsOfKind(entry).hasObjects);
  const changes = result?.changes ?? [];
  const planned = isPlanning(run) ? changes.filter(({ kind, replaces }) => kind === 'create' || replaces) : [];
  const declared = declaredOutputs(opOf(ports, spec), spec.params);
  const marksOf = (entry: Entry): DependencyMark[] => {
    const isReplaced = planned.some(({ key }) => key === entry.key);
    const marks = resourceMarks(isReplaced ? { ...entry, id: '', run: '' } : entry, declared, result?.outputs);
    const replacedIn = spec.rebuilds && (isReplaced ? run.id : entry.replaces?.run);
    return marks.map((mark) => ({ ...mark, replacedIn, ...(isReplaced && { reason: `${entry.label} is new` }) }));
  };
  const { upstream = [], used = [] } = commandSettingsOf(line.spec)?.databases ?? {};
  const marks = entries.flatMap(marksOf);
  if (!upstream.includes(spec.id)) return { marks };
  // After a change of name, the ledger still has the former database too.
  const own = entries.filter((entry) => changes.some(({ key }) => key === entry.key));
  const [key, account] = [opOf(ports, spec).databases?.copiedKey?.(spec.params), spec.account ?? result?.account];
  return {
    marks,
    database: {
      line: spec.id,
      entries: own,
      marks: own.flatMap(marksOf),
      result,
      isUsed: used.includes(spec.id),
      isPlanned: planned.length > 0,
      ...(key && account && { parent: { adapter: spec.adapter, account, key } }),
    },
  };
}

/** An attempt from before the plan had `migrations` lacks the marks of a database that is now being rebuilt. */
export function withRebuiltMarks<A extends CommandAttempt>({ marks }: CurrentInputs, run: string, attempt: A): A {
  const rebuilt = attempt.run === run ? [] : marks.filter(({ replacedIn }) => replacedIn === run);
  return {
    ...attempt,
    resources: { ...Object.fromEntries(rebuilt.map(({ name }) => [name, ''])), ...attempt.resources },
  };
}

/** Describes each input that differs from those of the last run. Empty if the command need not run. */
export function changedInputs(
  { inputs, marks, unknown }: Omit<CurrentInputs, 'databases'>,
  last: CommandInputs,
): string[] {
  const variables = [
    ...new Set([...Object.keys(last.env), ...Object.keys(inputs.env), ...unknown.map(({ path }) => path)]),
  ];
  const changed = variables.flatMap((path) => {
    const [before, now] = [last.env[path], inputs.env[path]];
    const kind = unknown.find((variable) => variable.path === path)?.value.kind;
    if (kind === 'pending') return [`${path} is not known yet`];
    const comparison = before && now && compareFingerprints(before, now);
    // A one-time output that is no longer available has not changed.
    if (comparison === 'same' || (before && kind === 'keep')) return [];
    return [comparison === 'not-comparable' ? `${path} was recorded with a lost or retired key` : `${path} changed`];
  });
  // mutation-point: command.recreated-dependency
  const renewed = marks.filter(({ name, digest }) => (last.resources[name] ?? digest) !== digest);
  return [
    ...(inputs.definition === last.definition ? [] : ['the line changed']),
    ...new Set(renewed.map(({ reason }) => reason)),
    ...changed,
    ...changedFiles(inputs, last),
  ];
}

function changedFiles({ commit, tree, watched, links, migrations }: CommandInputs, last: CommandInputs): string[] {
  if (links && last.links && links !== last.links && tree !== last.tree) return ['a watched link changed'];
  // A change to any file, even an unwatched one, may fix what made the tool skip a migration.
  const mayCatchUp = migrations && watched === last.watched && tree !== last.tree;
  const isBehind = skippedIn(last.migrations).length > 0 || last.migrations?.lagging !== undefined;
  if (mayCatchUp && isBehind) return ['its last run left out a migration'];
  // Files that joined `migrations` may have been watched already, but were never compared with the tool's table.
  if (mayCatchUp && last.migrations && hasGainedMigrations(migrations, last.migrations))
    return ['`migrations` has gained files'];
  if (watched !== undefined) return watched === last.watched || tree === last.tree ? [] : ['watched files changed'];
  if (commit !== last.commit) return ['the commit is new'];
  return tree === last.tree ? [] : ['the working tree changed'];
}
