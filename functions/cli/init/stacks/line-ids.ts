import { namesEnvironment } from '../../../../shared/iac/definition/environment-names.ts';

/** Above this length, ids lose the folders that most of them share. */
const comfortable = 32;
/** Above this length, not counting its last part, an id also loses its first folders. */
const longest = 48;

const slugOf = (text: string): string =>
  text
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^a-z0-9_]+/g, '-')
    .replace(/^[-_]+|-$/g, '');

type Parts = readonly string[];

/** A unique id for each name, made of its whole parts. @param reserved the ids of the plan's other lines. */
export function lineIds(names: readonly string[], reserved: readonly string[]): string[] {
  const full = names.map((name) => name.split('/').map(slugOf).filter(Boolean));
  const short = withoutShared(full).map((parts) => idOf(shortened([...new Set(parts)])));
  const uses = Map.groupBy(short, (id) => id);
  const wanted = short.map((id, at) => (uses.get(id)?.length === 1 ? id : idOf(full[at] ?? [])));
  const taken = new Set(reserved);
  return wanted.map((base) => {
    let id = base;
    for (let count = 2; taken.has(id) || (id !== base && wanted.includes(id)); count += 1) id = `${base}-${count}`;
    taken.add(id);
    return id;
  });
}

/** The last part that is not an environment says what the stack is, so it stays, like the environment. */
function removable(parts: Parts): string[] {
  const subject = parts.findLastIndex((part) => !namesEnvironment(part));
  return parts.filter((part, at) => at < subject && part !== parts[subject] && !namesEnvironment(part));
}

function withoutShared(all: readonly Parts[]): readonly Parts[] {
  if (all.every((parts) => parts.join('-').length <= comfortable)) return all;
  const uses = Map.groupBy(
    all.flatMap((parts) => [...new Set(removable(parts))]),
    (part) => part,
  );
  const [shared] = [...uses].find(([, { length }]) => length >= 0.8 * all.length) ?? [];
  if (shared === undefined) return all;
  return withoutShared(
    all.map((parts) => (removable(parts).includes(shared) ? parts.filter((part) => part !== shared) : parts)),
  );
}

function shortened(parts: Parts): Parts {
  const [first] = removable(parts);
  return first === undefined || parts.slice(0, -1).join('-').length <= longest
    ? parts
    : shortened(parts.filter((part) => part !== first));
}

const idOf = (parts: Parts): string => (/^[a-z]/.test(parts[0] ?? '') ? parts : ['root', ...parts]).join('-');
