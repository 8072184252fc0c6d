/** Applies random edits to the dashboard issue and processes them. */

import { formatCheckboxMarker, parseCheckboxes, rootMarker } from '../../../../shared/model/dashboard/marker.ts';
import { bodyNow, boxesNow, edited } from '../../../../shared/reporting/dashboard/dashboard.fixture.ts';
import { queueDueScans } from '../../../../shared/store/scans/queue-due-scans.ts';
import { createDashboardFixture, type DashboardFixture } from '../../../simulation/interleaving/dashboard-fixture.ts';
import type { Random } from '../../../simulation/interleaving/random.ts';
import { runsOf } from '../../../simulation/property/state.ts';
import { canaryIn, carried } from './canaries.ts';
import { codesOf } from './codes-of.ts';
import { damagedText } from './damage.ts';
import type { EntryPoint } from './entry-point.ts';

/** A dashboard with drift in both environments. */
async function drifted(): Promise<DashboardFixture> {
  const fixture = await createDashboardFixture('both', 'exact');
  const { harness } = fixture;
  harness.provider.edit('x', 'by hand');
  harness.provider.edit('y', 'by hand');
  harness.clock.advance(2 * 3_600_000 - (harness.clock.now() % 900_000));
  await queueDueScans(harness.world(), harness.clock.now());
  await harness.quiet();
  await harness.sweep();
  if (boxesNow(harness).length < 2) throw new Error(`the dashboard has too few checkboxes:\n${bodyNow(harness)}`);
  return fixture;
}

/** The issue keeps its edit history, so only a fresh fixture resets it. */
let kept: Promise<{ readonly fixture: DashboardFixture; readonly back: () => void }> | undefined;
async function scene(): Promise<DashboardFixture> {
  kept ??= drifted().then((fixture) => ({ fixture, back: keepAll(fixture) }));
  const { fixture, back } = await kept;
  back();
  return fixture;
}

function keepAll({ harness }: DashboardFixture): () => void {
  const back = harness.keep();
  const { issues } = harness.code;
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
function selectCheckboxes(body: string, random: Random): string {
  const lines = body.split('\n');
  const boxes = lines.flatMap((line, at) => (line.startsWith('- [ ]') ? [at] : []));
  const at = boxes.length === 0 ? -1 : random.one(boxes);
  return lines.map((line, number) => (number === at ? line.replace('- [ ]', '- [x]') : line)).join('\n');
}

/** Marker fields to corrupt. */
const slips: readonly ((body: string, random: Random) => string)[] = [
  (body, random) => selectCheckboxes(body, random).replace(/digest="[^"]*"/, 'digest="%"'),
  (body, random) => selectCheckboxes(body, random).replace(/env="[^"]*"/, 'env="%C0%80"'),
  (body, random) => selectCheckboxes(body, random).replace(/plan="[^"]*"/, `plan="${'x'.repeat(5_000)}"`),
  (body, random) => selectCheckboxes(body, random).replace(/run="([^"]*)"/, 'run="$1" run="$1"'),
  (body, random) => selectCheckboxes(body, random).replace(/no="\d+"/, 'no="99999999999999999999"'),
  (body, random) => selectCheckboxes(body, random).replace(/no="\d+"/, 'no="-1"'),
  (body, random) => selectCheckboxes(body, random).replace(/ -->/g, ''),
  (body, random) => selectCheckboxes(body, random).replace(/lockkeeper:(apply|repair)/g, 'lockkeeper:__proto__'),
  (body, random) => selectCheckboxes(selectCheckboxes(selectCheckboxes(body, random), random), random),
  (body, random) => `${rootMarker}\n${body}\n${selectCheckboxes(body, random)}`,
  (body) => body.replace(rootMarker, '<!-- lockkeeper:dashboard v="9" -->'),
  (body) => body.replace(rootMarker, '<!-- lockkeeper:dashboard v="0" -->'),
  () => rootMarker,
  () => 'x'.repeat(70_000),
  (body, random) =>
    `${selectCheckboxes(body, random)}\n- [x] ${carried} <!-- lockkeeper:apply plan="main" env="staging" run="r" digest="${carried}" no="1" -->`,
  (body, random) => damagedText(selectCheckboxes(body, random), random).toString(),
  (body, random) => damagedText(damagedText(body, random).toString('latin1'), random).toString(),
];

const editors = ['mona', 'kim', 'sam', 'nobody', 'helper[bot]'] as const;

export const dashboards: EntryPoint = {
  name: 'dashboard',
  count: 250,
  async send(random) {
    const { harness } = await scene();
    const [said, written] = [harness.logged.length, harness.provider.writes.length];
    const before = new Set(runsOf(harness).map(({ id }) => id));
    const shown = bodyNow(harness);
    const known = new Set(parseCheckboxes(shown).map(({ marker }) => formatCheckboxMarker(marker)));
    const saved = random.one(slips)(shown, random);
    harness.clock.advance(5_000);
    await edited(harness, random.one(editors), () => saved);
    await harness.quiet();
    for (let times = 0; times < 2; times += 1) await harness.sweep();
    const newLogLines = harness.logged.slice(said);
    const raw = newLogLines.find(
      ({ level, message }) => level === 'thrown' || (level === 'error' && /INTERNAL/.test(JSON.stringify(message))),
    );
    const isSelected = parseCheckboxes(saved).some(
      ({ marker, checked: is }) => is && known.has(formatCheckboxMarker(marker)),
    );
    const wrote = harness.provider.writes.length > written;
    const begun = runsOf(harness).filter(({ id, request }) => !before.has(id) && request.intent !== 'drift');
    const codes = [...new Set(begun.flatMap((run) => codesOf(harness, run)))].sort();
    const answer = wrote
      ? 'done'
      : begun.length > 0
        ? `a run, ${codes.join() || begun[0]?.phase}`
        : bodyNow(harness) === shown
          ? 'the body is as it was'
          : 'left as it is';
    const leaked = canaryIn([newLogLines, [...harness.code.comments], [...harness.code.checks]]);
    if (raw) return { answer, wrong: `${raw.message} ${JSON.stringify(raw.fields ?? {}).slice(0, 300)}` };
    if (wrote && !isSelected)
      return { answer, wrong: 'I7: the provider was changed although no valid checkbox was selected' };
    if (codes.includes('INTERNAL')) return { answer, wrong: 'a run ended INTERNAL' };
    return { answer, ...(leaked ? { wrong: leaked } : {}) };
  },
};
