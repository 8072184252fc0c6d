/** Applies random edits to the dashboard issue and processes them. */

import { formatCheckboxMarker, parseCheckboxes, rootMarker } from '../../../../shared/model/dashboard/marker.ts';
import { bodyNow, boxesNow, edited } from '../../../../shared/reporting/dashboard/dashboard-bench.fixture.ts';
import { queueDueScans } from '../../../../shared/store/scans/queue-due-scans.ts';
import { buildHouse, type House } from '../../../simulation/interleaving/house.ts';
import type { Random } from '../../../simulation/interleaving/random.ts';
import { runsOf } from '../../../simulation/property/stage.ts';
import { canaryIn, carried } from './canaries.ts';
import { codesOf } from './codes-of.ts';
import { damagedText } from './damage.ts';
import type { Door } from './door.ts';

/** A dashboard with drift in both environments. */
async function drifted(): Promise<House> {
  const harness = await buildHouse('both', 'exact');
  const { bench } = harness;
  bench.provider.edit('x', 'by hand');
  bench.provider.edit('y', 'by hand');
  bench.clock.advance(2 * 3_600_000 - (bench.clock.now() % 900_000));
  await queueDueScans(bench.world(), bench.clock.now());
  await bench.quiet();
  await bench.sweep();
  if (boxesNow(bench).length < 2) throw new Error(`the dashboard has too few checkboxes:\n${bodyNow(bench)}`);
  return harness;
}

/** The issue keeps its edit history, so only a fresh harness resets it. */
let kept: Promise<{ readonly harness: House; readonly back: () => void }> | undefined;
async function scene(): Promise<House> {
  kept ??= drifted().then((harness) => ({ harness, back: keepAll(harness) }));
  const { harness, back } = await kept;
  back();
  return harness;
}

function keepAll({ bench }: House): () => void {
  const back = bench.keep();
  const { issues } = bench.code;
  const was = issues.kept.map((one) => [one, structuredClone(one)] as const);
  return () => {
    back();
    issues.kept.splice(0, issues.kept.length, ...was.map(([one]) => one));
    for (const [one, as] of was) {
      one.edits.splice(0, one.edits.length, ...structuredClone(as.edits));
      Object.assign(one, { open: as.open, title: as.title, gone: as.gone });
    }
  };
}

/** Selects a random checkbox. */
function ticked(body: string, random: Random): string {
  const lines = body.split('\n');
  const boxes = lines.flatMap((line, at) => (line.startsWith('- [ ]') ? [at] : []));
  const at = boxes.length === 0 ? -1 : random.one(boxes);
  return lines.map((line, number) => (number === at ? line.replace('- [ ]', '- [x]') : line)).join('\n');
}

/** Marker fields to corrupt. */
const slips: readonly ((body: string, random: Random) => string)[] = [
  (body, random) => ticked(body, random).replace(/digest="[^"]*"/, 'digest="%"'),
  (body, random) => ticked(body, random).replace(/env="[^"]*"/, 'env="%C0%80"'),
  (body, random) => ticked(body, random).replace(/plan="[^"]*"/, `plan="${'x'.repeat(5_000)}"`),
  (body, random) => ticked(body, random).replace(/run="([^"]*)"/, 'run="$1" run="$1"'),
  (body, random) => ticked(body, random).replace(/no="\d+"/, 'no="99999999999999999999"'),
  (body, random) => ticked(body, random).replace(/no="\d+"/, 'no="-1"'),
  (body, random) => ticked(body, random).replace(/ -->/g, ''),
  (body, random) => ticked(body, random).replace(/lockkeeper:(apply|repair)/g, 'lockkeeper:__proto__'),
  (body, random) => ticked(ticked(ticked(body, random), random), random),
  (body, random) => `${rootMarker}\n${body}\n${ticked(body, random)}`,
  (body) => body.replace(rootMarker, '<!-- lockkeeper:dashboard v="9" -->'),
  (body) => body.replace(rootMarker, '<!-- lockkeeper:dashboard v="0" -->'),
  () => rootMarker,
  () => 'x'.repeat(70_000),
  (body, random) => `${ticked(body, random)}\n- [x] ${carried} <!-- lockkeeper:apply plan="main" env="staging" run="r" digest="${carried}" no="1" -->`,
  (body, random) => damagedText(ticked(body, random), random).toString(),
  (body, random) => damagedText(damagedText(body, random).toString('latin1'), random).toString(),
];

const editors = ['mona', 'kim', 'sam', 'nobody', 'helper[bot]'] as const;

export const dashboards: Door = {
  name: 'dashboard',
  count: 250,
  async send(random) {
    const { bench } = await scene();
    const [said, written] = [bench.logged.length, bench.provider.writes.length];
    const before = new Set(runsOf(bench).map(({ id }) => id));
    const shown = bodyNow(bench);
    const known = new Set(parseCheckboxes(shown).map(({ marker }) => formatCheckboxMarker(marker)));
    const saved = random.one(slips)(shown, random);
    bench.clock.advance(5_000);
    await edited(bench, random.one(editors), () => saved);
    await bench.quiet();
    for (let times = 0; times < 2; times += 1) await bench.sweep();
    const told = bench.logged.slice(said);
    const raw = told.find(({ level, message }) => level === 'thrown' || (level === 'error' && /INTERNAL/.test(JSON.stringify(message))));
    const isTicked = parseCheckboxes(saved).some(({ marker, ticked: is }) => is && known.has(formatCheckboxMarker(marker)));
    const wrote = bench.provider.writes.length > written;
    const begun = runsOf(bench).filter(({ id, intent }) => !before.has(id) && intent !== 'drift');
    const codes = [...new Set(begun.flatMap((run) => codesOf(bench, run)))].sort();
    const answer = wrote
      ? 'done'
      : begun.length > 0
        ? `a run, ${codes.join() || begun[0]?.phase}`
        : bodyNow(bench) === shown
          ? 'the body is as it was'
          : 'left as it is';
    const leaked = canaryIn([told, [...bench.code.comments], [...bench.code.checks]]);
    if (raw) return { answer, wrong: `${raw.message} ${JSON.stringify(raw.fields ?? {}).slice(0, 300)}` };
    if (wrote && !isTicked) return { answer, wrong: 'I7: the provider was changed although no valid checkbox was selected' };
    if (codes.includes('INTERNAL')) return { answer, wrong: 'a run ended INTERNAL' };
    return { answer, ...(leaked ? { wrong: leaked } : {}) };
  },
};
