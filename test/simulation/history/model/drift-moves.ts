/** What people do at a target behind Lockkeeper's back, and what they then do about it. Only histories with drift use these. */
import { declaredBy, type Line, values } from './lines.ts';
import { type Choices, type HandEdit, type Move, push, table } from './move.ts';
import { placeOf, type Repository } from './repository.ts';

/** No commit has such a value, until somebody keeps the edit. */
const editedValue = ({ pick = 0 }: Choices): string => `edit-${Math.floor(pick / 6)}`;

/** The same pick names the same line in each of these moves, so that a step can follow up on another. */
function lineOf({ main }: Repository, { pick = 0 }: Choices): { plan: string; line: Line } | undefined {
  const all = main.tip.tree.flatMap(({ path, lines }) => lines.map((line) => ({ plan: path, line })));
  return all[pick % all.length];
}

const byHand = (does: HandEdit['byHand']): Move => ({
  weight: 0,
  on: ['default'],
  perform(repository, branch, step) {
    const { line } = lineOf(repository, step) ?? {};
    const { environment = 'production', pick = 0 } = step;
    const all = declaredBy(line ? [line] : [], placeOf(repository, branch, environment));
    const declared = all[Math.floor(pick / 2) % all.length];
    return declared ? [{ byHand: does, key: declared.key, value: editedValue(step) }] : [];
  },
});

const pushChange = (change: (line: Line, step: Choices) => Partial<Line>): Move => ({
  weight: 0,
  on: ['default'],
  perform(repository, branch, step) {
    const { line } = lineOf(repository, step) ?? {};
    return line
      ? push(repository, branch, { ...step, edits: [{ edit: 'change', id: line.id, to: change(line, step) }] })
      : [];
  },
});

const lineCommand = (verb: string, ...flags: string[]): Move => ({
  weight: 0,
  on: ['default'],
  perform(repository, branch, step) {
    const { environment = 'production' } = step;
    const found = lineOf(repository, step);
    return found ? [{ command: [verb, found.line.id, ...flags], branch, environment, plan: found.plan }] : [];
  },
});

export const driftMoves = table({
  editByHand: byHand('edit'),
  deleteByHand: byHand('delete'),
  undoByHand: byHand('undo'),
  /** Releases another value of the line. Its other resources stay as they are. */
  changeLine: pushChange(({ value = '' }) => ({ value: values[(values.indexOf(value) + 1) % values.length] ?? '' })),
  keepEdit: pushChange((_, step) => ({ value: editedValue(step) })),
  renameLine: pushChange(({ id }) => ({ id: `${id}2` })),
  /** Takes the line's second resource out of the commit, or puts it back. */
  dropExtra: pushChange(({ extra }) => ({ extra: !extra })),
  reconcileLine: lineCommand('reconcile'),
  acceptLine: lineCommand('accept', '--until', '7d', '--reason', 'later'),
});
