/** What a command depends on, and why it has to run again. */

import { together } from '../../async/together.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { sha256 } from '../../json/sha256.ts';
import type { CommandInputs } from '../../model/ledger/command-entry.ts';
import { isOneTimeEntry } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import { declaredOutputs } from '../../model/op/declared-outputs.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { hashOfValue, type Value } from '../../model/op/value.ts';
import { isPlanning } from '../../model/phase/phase.ts';
import { leaves } from '../../plan/resolve.ts';
import { opOf } from '../../runtime/line-call.ts';
import { compareFingerprints, fingerprint } from '../../secrets/fingerprint.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { InspectContext } from '../inspect/context.ts';
import type { LineDependency } from '../values/inputs.ts';
import type { RunSecrets } from '../values/run-secrets.ts';

export interface CommandContext extends InspectContext {
  readonly needs: readonly LineDependency[];
  readonly secrets: RunSecrets;
}

/** One fact about a dependency's resource. A different digest under the same name means that its data is new. */
interface ResourceMark {
  readonly name: string;
  readonly digest: string;
  readonly reason: string;
}

export interface CurrentInputs {
  readonly inputs: CommandInputs;
  readonly marks: readonly ResourceMark[];
  /** Variables whose value is not known yet, or no longer. */
  readonly unknown: readonly { readonly path: string; readonly value: Value }[];
}

export async function readInputs(job: CommandContext, command: CommandLine): Promise<CurrentInputs> {
  const { ports, run, line, op, params } = job;
  const { repeatable: _repeatable, watches: _watches, ...texts } = command;
  const outputs = Object.entries(declaredOutputs(op, line.spec.params)).map(([name, one]) => [name, !!one.sensitive]);
  const env = leaves({ env: params['env'] ?? {} });
  const marks = (await together(job.needs.map((needed) => marksOf(job, needed)))).flat();
  const { tree, watched, links, files } = line.spec.command ?? {};
  const inputs = {
    commit: run.commit,
    definition: sha256(canonicalJson([texts, Object.fromEntries(outputs)])),
    env: Object.fromEntries(
      env.flatMap(({ path, value }) =>
        value.kind === 'known' ? [[path, fingerprint(ports.keys.fingerprint, hashOfValue(value.value))]] : [],
      ),
    ),
    ...definedFields({ tree, watched, links, files }),
    resources: Object.fromEntries(marks.map(({ name, digest }) => [name, digest])),
  };
  return { inputs, marks, unknown: env.filter(({ value }) => value.kind !== 'known') };
}

const short = (text: string): string => sha256(text).slice(0, 12);

/**
 * A recreated database can have the same connection string, and some providers give it the same id, so the run that
 * created it counts too. Marks are named after the resource, so that renaming its line changes nothing.
 */
async function marksOf(job: CommandContext, { spec, result }: LineDependency): Promise<ResourceMark[]> {
  const ledger = await readLedgerLine(job.ports.table, job.scope, spec.id);
  const entries = (ledger?.entries ?? []).filter((entry) => !entry.orphan && !entry.stack && !isOneTimeEntry(entry));
  const planned = isPlanning(job.run) ? (result?.changes ?? []) : [];
  const resets = Object.entries(declaredOutputs(opOf(job.ports, spec), spec.params)).filter(
    ([, one]) => one.marksReset,
  );
  return entries.flatMap((entry) => {
    const isReplaced = planned.some(({ key, kind, replaces }) => key === entry.key && (kind === 'create' || replaces));
    const facts = definedFields({
      id: entry.id,
      created: entry.createdBy === 'lockkeeper' ? entry.run : undefined,
    });
    return [
      ...Object.entries(facts).map(([fact, value]) =>
        markOf(entry, fact, isReplaced ? '' : value, `${entry.label} is new`),
      ),
      ...resets.map(([name]) => markOf(entry, name, String(result?.outputs[name]), `${entry.label} is reset`)),
    ];
  });
}

const markOf = (of: Identity, fact: string, value: string, reason: string): ResourceMark => ({
  name: `${identityHash(of).slice(0, 12)}.${fact}`,
  digest: short(value),
  reason,
});

/** Describes each input that differs from those of the last run. Empty if the command need not run. */
export function changedInputs({ inputs, marks, unknown }: CurrentInputs, last: CommandInputs): string[] {
  const variables = [
    ...new Set([...Object.keys(last.env), ...Object.keys(inputs.env), ...unknown.map(({ path }) => path)]),
  ];
  const changed = variables.flatMap((path) => {
    const [before, now] = [last.env[path], inputs.env[path]];
    const kind = unknown.find((one) => one.path === path)?.value.kind;
    if (kind === 'pending') return [`${path} is not known yet`];
    // A one-time output that is no longer available has not changed.
    const isSame = before && (kind === 'keep' || (now && compareFingerprints(before, now) === 'same'));
    return isSame ? [] : [`${path} changed`];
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

function changedFiles({ commit, tree, watched, links }: CommandInputs, last: CommandInputs): string[] {
  if (links && last.links && links !== last.links && tree !== last.tree) return ['a watched link changed'];
  if (watched !== undefined) return watched === last.watched || tree === last.tree ? [] : ['watched files changed'];
  if (commit !== last.commit) return ['the commit is new'];
  return tree === last.tree ? [] : ['the working tree changed'];
}
