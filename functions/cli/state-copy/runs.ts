/** Open runs stop a copy. Ended ones are copied as history, without their approvals. */

import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { codedError } from '../../../shared/errors/error.ts';
import { hasEnded, phaseLabels } from '../../../shared/model/phase/phase.ts';
import type { Purpose } from '../../../shared/model/run/purpose/purpose.ts';
import { traitsOf } from '../../../shared/model/run/purpose/purpose-traits.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun, encodeRun } from '../../../shared/model/run/run-codec.ts';
import type { Objects } from '../../../shared/ports/objects.ts';
import { absent, type Item } from '../../../shared/ports/table.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { runKey, runPartition } from '../../../shared/table/keys.ts';
import { inBatches, write } from '../../../shared/table/write.ts';
import { epochSeconds } from '../../../shared/time/timestamps.ts';
import type { CopyEnd, Part } from './copy-end.ts';
import { contentOf, partFor, type Route, receiptKeyIn } from './transfer.ts';

const listRuns = ({ store }: Part, repository: string, prefix: 'run#' | 'scan#'): Promise<Item[]> =>
  store.table.list({ index: 'repo', partition: repository, prefix });

const maxNamed = 10;

/** @throws LockkeeperError RUN_NOT_OVER */
export async function refuseOpenRuns({ name, parts, repository, flags }: CopyEnd): Promise<void> {
  for (const part of parts) {
    const listed = [
      ...(await listRuns(part, repository.id, 'run#')),
      ...(await listRuns(part, repository.id, 'scan#')),
    ];
    const isOpen = (item: Item | undefined): item is Item => item !== undefined && !hasEnded(decodeRun(item));
    // The index may lag.
    const items = await inBatches(listed.filter(isOpen), ({ pk, sk }) => part.store.table.get({ pk, sk }));
    // mutation-point: move.open-runs
    const open = items.filter(isOpen).map(decodeRun);
    if (open.length === 0) continue;
    const named = open.slice(0, maxNamed);
    const described = named.map(
      ({ id, request, environment, scope, phase }) =>
        `${id.slice(0, 12)} (${traitsOf({ request }).word} of ${environment}, ${scope}: ${phaseLabels[phase]})`,
    );
    const how = part.side === 'single' ? undefined : `with the ${part.side} role’s URL and key`;
    const steps = named.map(({ id }): Step => ({ verb: 'cancel', run: id, how }));
    throw codedError(
      'RUN_NOT_OVER',
      `There ${open.length === 1 ? 'is' : 'are'} ${count(open.length, 'open run')} in ${name}: ${described.join(', ')}.`,
      // The command's own flags do not select this store.
      say(
        { ...anyReader, ...flags },
        'Approvals do not transfer. Let each run end, or cancel it.',
        ...steps,
        'Then copy again.',
      ),
    );
  }
}

/** The preview role's runs stay behind: anyone could have written one, and a retry would repeat its options. */
export async function copyRuns(route: Route): Promise<void> {
  const { parts, repository } = route.source;
  const [part] = parts;
  const now = epochSeconds(part.store.clock.now());
  const runs = (await listRuns(part, repository.id, 'run#')).filter(({ ttl }) => !(Number(ttl) < now));
  await inBatches(runs, ({ id }) => copyRun(route, part, String(id)), 8);
}

async function copyRun(route: Route, from: Part, id: string): Promise<void> {
  const items = await from.store.table.query(runPartition(id), '');
  const meta = items.find(({ sk }) => sk === runKey(id).sk);
  const run = meta && decodeRun(meta);
  if (!run || !hasEnded(run)) return;
  const { store } = partFor(route, from, run.environment);
  if (await store.table.get(runKey(id))) return;
  const details = items.filter(({ sk }) => /^(LINE|LOG|UNSAVED)#/.test(sk));
  const named = JSON.stringify(details).match(/(?<="object":")(runs\/details|words|unsaved-state)\/[^"]+/g) ?? [];
  const report = run.progress.report?.startsWith('runs/') ? [run.progress.report] : [];
  for (const key of new Set([...report, ...named])) await copyObject(from.store.objects, store.objects, key);
  await inBatches(details, (item) => write(store, { pk: item.pk, sk: item.sk }, { put: contentOf(item) }, absent));
  const listed = { repo: route.target.repository.id, order: meta['order'] };
  const put = { ...contentOf(encodeRun(asHistory(route, run)) as Item), ...listed };
  await write(store, runKey(id), { put }, absent);
}

async function copyObject(from: Objects, to: Objects, key: string): Promise<void> {
  const stored = await from.get(key);
  if (stored) await to.put(key, stored.body, { ifAbsent: true });
}

/** A retry then reads the plan from its commit, and not from somebody's working tree. */
function asHistory(route: Route, run: Run): Run {
  const { plan, request, progress } = run;
  const { plans: _plans, localUser: _user, beside: _beside, ...options } = request.options;
  const { unpublished: _unpublished, step: _step, report, ...kept } = progress;
  return {
    ...run,
    repository: route.target.repository,
    plan: committed(plan),
    request: { ...request, purpose: purposeInHistory(request.purpose), options },
    progress: { ...kept, ...(report !== undefined && { report: receiptKeyIn(route, report) }) },
    // mutation-point: move.drop-approvals
    approval: {},
    timers: {},
  } as Run;
}

/** A retry of the copy needs an approval like any other removal. */
function purposeInHistory(purpose: Purpose): Purpose {
  if (purpose.name === 'retire') return { name: 'destroy' };
  if (purpose.name === 'retire-forget') return { name: 'forget' };
  return purpose.name === 'move' ? { ...purpose, to: { ...purpose.to, plan: committed(purpose.to.plan) } } : purpose;
}

const committed = ({ name, path }: Run['plan']): Run['plan'] => ({ name, path });
