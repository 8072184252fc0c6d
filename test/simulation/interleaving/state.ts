/** The user actions and pending webhooks of one interleaving. */
import type { CheckboxMarker } from '../../../shared/model/dashboard/checkbox.ts';
import { checkboxId } from '../../../shared/model/dashboard/checkbox.ts';
import { formatCheckboxMarker, parseCheckboxes } from '../../../shared/model/dashboard/marker.ts';
import { theIssue } from '../../../shared/reporting/dashboard/dashboard.fixture.ts';
import { type DashboardRequest, isActiveRequest } from '../../../shared/store/dashboard/dashboard-request.ts';
import { dashboardRequestKey } from '../../../shared/table/keys.ts';
import { repository } from '../../support/harness/harness.ts';
import { ourLogin } from '../../support/ports/fake-issues.ts';
import type { DashboardFixture } from './dashboard-fixture.ts';
import { people } from './dashboard-fixture.ts';
import type { Random } from './random.ts';
import { saves } from './saves.ts';

export interface CheckboxSelection {
  readonly login: string;
  readonly marker: CheckboxMarker;
  readonly text: string;
  /** By the host's clock. */
  readonly at: string;
  /** The edit's sequence number. */
  readonly save: number;
  /** The edit's webhook was not lost. */
  readonly heard: boolean;
  /** The stored request for this checkbox at that time: none, active or finished. */
  readonly before: { readonly is: 'nothing' | 'active' | 'answered'; readonly by?: string };
}

interface CheckboxDeselection {
  readonly text: string;
  readonly save: number;
}

export interface InterleavingState {
  readonly seed: number;
  readonly house: DashboardFixture;
  readonly random: Random;
  readonly trace: string[];
  readonly selections: CheckboxSelection[];
  readonly deselections: CheckboxDeselection[];
  /** Pending and lost webhooks, by the editor's login. */
  readonly webhooks: string[];
  readonly lost: string[];
  /** A function is running inside another function's call. */
  nested: boolean;
  /** Resolves when a function stalls. Absent if no stall is planned. */
  still?: Promise<'still'>;
  /** The stalled function and its job. */
  frozen?: { readonly done: Promise<unknown>; readonly working: DashboardFixture['working'] };
  saves: number;
  commits: number;
  edits: number;
  slots: number;
}

export const createInterleavingState = (seed: number, house: DashboardFixture, random: Random): InterleavingState => ({
  seed,
  house,
  random,
  trace: [],
  selections: [],
  deselections: [],
  webhooks: [],
  lost: [],
  nested: false,
  saves: 0,
  commits: 0,
  edits: 0,
  slots: 0,
});

/** Saves an edit of the current body or an outdated one. */
export function save(stage: InterleavingState): void {
  const { house, random } = stage;
  const { number, edits } = issueOf(stage);
  const earlier = random.chance(0.3) ? random.below(Math.min(5, edits.length)) : 0;
  const opened = (edits[earlier]?.body ?? '').replaceAll('\n', '\r\n');
  const one = random.one(saves);
  const login = random.chance(0.05) ? 'helper[bot]' : random.one(people);
  const before = new Map(
    parseCheckboxes(edits[0]?.body ?? '').map(({ marker, checked }) => [formatCheckboxMarker(marker), checked]),
  );
  house.harness.code.issues.edit(
    number,
    login,
    () => one.change(opened, random),
    login === 'helper[bot]' ? 'Bot' : 'User',
  );
  stage.saves += 1;
  const [saved] = edits;
  const heard = !random.chance(0.12);
  const made: string[] = [];
  for (const { marker, checked } of parseCheckboxes(saved?.body ?? '')) {
    const text = formatCheckboxMarker(marker);
    if (checked === (before.get(text) ?? false)) continue;
    made.push(`${checked ? '+' : '-'}${marker.box}/${marker.environment}/${marker.no}`);
    if (!checked) stage.deselections.push({ text, save: stage.saves });
    else
      stage.selections.push({
        login,
        marker,
        text,
        at: saved?.at ?? '',
        save: stage.saves,
        heard,
        before: knownOf(stage, marker),
      });
  }
  note(
    stage,
    `${login} ${one.name}${earlier > 0 ? ` in a page ${earlier} states old` : ''}: ${made.join(' ') || 'no box'}${heard ? '' : ' (webhook lost)'}`,
  );
  (heard ? stage.webhooks : stage.lost).push(login);
  if (random.chance(0.1)) stage.webhooks.push(login);
}

export const issueOf = ({ house: { harness } }: InterleavingState) =>
  theIssue(harness) as (typeof harness.code.issues.kept)[number];

/** The stored request for this exact marker. */
function itemOf({ house: { harness } }: InterleavingState, marker: CheckboxMarker): DashboardRequest | undefined {
  const { pk, sk } = dashboardRequestKey(repository.id, checkboxId(marker));
  return harness.memory.peek(pk, sk) as unknown as DashboardRequest | undefined;
}

function knownOf(stage: InterleavingState, marker: CheckboxMarker): CheckboxSelection['before'] {
  const item = itemOf(stage, marker);
  if (!item || item.state === 'withdrawn') return { is: 'nothing' };
  return { is: isActiveRequest(item) ? 'active' : 'answered', ...(item.by ? { by: item.by.login } : {}) };
}

export function note(stage: InterleavingState, what: string): void {
  stage.trace.push(`${new Date(stage.house.harness.clock.now()).toISOString().slice(11, 23)} ${what}`);
}

/** Whether Lockkeeper made the latest edit. */
export const isOurs = (stage: InterleavingState): boolean => issueOf(stage).edits[0]?.by?.login === ourLogin;
