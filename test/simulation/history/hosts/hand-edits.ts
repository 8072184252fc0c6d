/** Changes resources at their targets, as a person with a console does. */
import type { Control } from '../../../../infra/simulator/control.ts';
import { demo } from '../../../../infra/simulator/seed.ts';
import type { HandEdit } from '../model/move.ts';
import type { Resources } from './host.ts';

/** Sets a resource's value, or deletes it. @returns whether it could. */
export type SetByHand = (key: string, value: string | undefined) => boolean;

/** A deleted variable stays so, since one with the same name would be another resource. */
export const setVariable =
  (control: Control, resources: () => Resources): SetByHand =>
  (key, value) => {
    const [kind, name = '', target, branch] = key.split(' ');
    if (kind !== 'variable' || !resources().has(key)) return false;
    const which = {
      project: demo.vercelProject,
      key: name,
      target: target as 'production' | 'preview',
      ...(branch !== '*' && { branch }),
    };
    if (value === undefined) control.edit('vercel.delete', which);
    else control.edit('vercel.set', { ...which, value });
    return true;
  };

/** @returns a function that tells whether it changed anything. An undo takes back all edits since Lockkeeper's last write. */
export function handEdits(resources: () => Resources, ...targets: readonly SetByHand[]): (edit: HandEdit) => boolean {
  const edited = new Map<string, { readonly from: string | undefined; readonly to: string | undefined }>();
  return ({ byHand, key, value }) => {
    const found = resources().get(key)?.value;
    const earlier = edited.get(key);
    const from = earlier && earlier.to === found ? earlier.from : found;
    const to = { edit: value, delete: undefined, undo: from }[byHand];
    if (from === undefined || to === found || !targets.some((set) => set(key, to))) return false;
    edited.set(key, { from, to });
    return true;
  };
}
