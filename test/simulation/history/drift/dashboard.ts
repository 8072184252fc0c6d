/** Reads the dashboard's issue as a person does. */
import { type ParsedCheckbox, parseCheckboxes } from '../../../../shared/model/dashboard/marker.ts';

export interface ShownRow {
  readonly plan: string;
  readonly environment: string;
  /** The line, if the row is a stack's. */
  readonly stack: string | undefined;
  /** The heading above it, such as `In sync`. */
  readonly state: string;
  readonly boxes: readonly ParsedCheckbox['marker'][];
  /** How many resources its Repair checkbox promises. */
  readonly promises: number | undefined;
  /** The resources that it says were changed or deleted, also as part of a pending change. */
  readonly drifted: readonly { readonly label: string; readonly line: string; readonly isPending: boolean }[];
  /** The start of the id of the run that "Drift repaired" names. */
  readonly repairedBy: string | undefined;
}

const rowHead = /^\*\*(?:stack `([^`]+)` of )?`([^`]+)` in `([^`]+)`\*\*/;
const driftedItems = [
  /^- (?:changed outside|replaced outside|missing)[^`]*`([^`]+)`, line `([^`]+)`/gm,
  /^- [^`]*`([^`]+)`, line `([^`]+)`, (also) (?:changed|replaced|missing)/gm,
];

function rowOf(state: string, text: string): ShownRow[] {
  const [, stack, plan, environment] = rowHead.exec(text) ?? [];
  if (plan === undefined || environment === undefined) return [];
  const promised = /\*\*Repair\*\* (\d+)/.exec(text)?.[1];
  const items = driftedItems.flatMap((item) => [...text.matchAll(item)]);
  return [
    {
      plan,
      environment,
      stack,
      state,
      boxes: parseCheckboxes(text).map(({ marker }) => marker),
      promises: promised === undefined ? undefined : Number(promised),
      drifted: items.map(([, label = '', line = '', also]) => ({ label, line, isPending: also !== undefined })),
      repairedBy: /Drift repaired.*? in run \[?`(\w+)`/.exec(text)?.[1],
    },
  ];
}

export const rowsOf = (body: string): ShownRow[] =>
  body
    .split(/^### /m)
    .slice(1)
    .flatMap((section) => section.split(/^(?=\*\*)/m).flatMap((text) => rowOf(section.split(' (')[0] ?? '', text)));

/** For a trace. */
export function rowText({ environment, plan, stack, state, boxes, drifted, repairedBy }: ShownRow): string {
  const parts = [...drifted.map(({ label }) => `(${label})`), ...boxes.map(({ box }) => `[${box}]`)];
  return [environment, stack ?? plan, state, ...parts, ...(repairedBy ? ['repaired'] : [])].join(' ');
}
