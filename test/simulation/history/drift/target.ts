/** Tells from the target and the commits alone whether a resource holds an outside edit. */
import { declaredIn } from '../gates/changes.ts';
import type { Actor, Resource, Resources } from '../hosts/host.ts';
import type { Commit, Repository } from '../model/repository.ts';

/** `unclear`: a commit has said what an edit made true, so Lockkeeper may have recorded either value. */
type Standing = 'as applied' | 'edited' | 'unclear';

/** What Lockkeeper last wrote, from which tip, and each value that people have set since. */
interface Applied {
  readonly resource: Resource | undefined;
  readonly tip: number;
  readonly edits: Set<string>;
}

export interface Target {
  /** Of each resource that Lockkeeper has written. */
  keys(): string[];
  standingOf(key: string): Standing;
  worked(actor: Actor | undefined, resources: Resources): void;
  edited(resources: Resources): void;
}

const isSame = (one: Resource | undefined, other: Resource | undefined): boolean =>
  one?.id === other?.id && one?.value === other?.value;

export function watchTarget(repository: Repository, initial: Resources): Target {
  const applied = new Map<string, Applied>();
  let live = initial;

  const says = (commit: Commit, key: string, edits: ReadonlySet<string>): boolean =>
    repository.released.some((environment) =>
      declaredIn(repository, commit, undefined, environment).some(
        (one) => one.key === key && edits.has(one.value ?? ''),
      ),
    );

  function changedKeys(resources: Resources): string[] {
    const before = live;
    live = resources;
    return [...new Set([...before.keys(), ...live.keys()])].filter((key) => !isSame(before.get(key), live.get(key)));
  }

  return {
    keys: () => [...applied.keys()],
    standingOf(key) {
      const { resource, tip = 0, edits = new Set<string>() } = applied.get(key) ?? {};
      if (edits.size > 0 && repository.tips.slice(tip).some((commit) => says(commit, key, edits))) return 'unclear';
      return !resource || resource.value === live.get(key)?.value ? 'as applied' : 'edited';
    },
    worked(actor, resources) {
      const tip = Math.max(0, repository.tips.indexOf(actor?.commit ?? repository.main.tip));
      for (const key of changedKeys(resources)) applied.set(key, { resource: live.get(key), tip, edits: new Set() });
    },
    edited(resources) {
      for (const key of changedKeys(resources)) {
        const [last, value] = [applied.get(key), live.get(key)?.value];
        if (value !== undefined && value !== last?.resource?.value) last?.edits.add(value);
      }
    },
  };
}
