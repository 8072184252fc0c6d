/** Alembic, also through Flask-Migrate. It records only its latest revisions: the others have run if one of those descends from them. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { hasUnknownRow } from '../model/history-table.ts';
import { type Linked, whyCircular, whyForked, whyOrphaned } from '../model/links.ts';
import { contentOf, fileOf, type Migration } from '../model/migration.ts';
import { isDefinite } from '../model/record.ts';
import { filesMatching } from '../model/source-text.ts';
import { type MigrationTool, type RebuildCase, unordered } from '../model/tool.ts';

const downRevision: RegExp = /^down_revision\b.*/m;

interface Revision {
  readonly id: string;
  /** Undefined if the file computes them. */
  readonly parents: readonly string[] | undefined;
}

/**
 * The files that `heads` do not lead to. Undefined if that is unknown.
 * @param heads empty if there is no table, as after an uncommitted first run.
 */
export function skippedRevisions(
  tree: SourceTree,
  all: readonly Migration[],
  heads: Iterable<string>,
): Migration[] | undefined {
  const own = all.flatMap((file) => revisionIn(tree, fileOf(file)).map((revision) => ({ ...revision, file })));
  const ran = own.length > 0 ? withAncestors(tree, heads) : undefined;
  if (!ran) return undefined;
  // A subfolder may be an archive, so its revisions count only if they continue the history.
  const expected = own.filter(({ file, parents = [] }) => isDefinite(file) || parents.some((id) => ran.has(id)));
  return expected.filter(({ id }) => !ran.has(id)).map(({ file }) => file);
}

/** The files of `heads` and their ancestors. Empty if the commit does not show all of them. */
function appliedRevisions(tree: SourceTree, all: readonly Migration[], heads: Iterable<string>): Migration[] {
  const own = all.filter((file) => revisionsOf(tree, [file]).length > 0);
  const ran = own.length > 0 ? withAncestors(tree, heads) : undefined;
  return own.filter((file) => revisionsOf(tree, [file]).some((id) => ran?.has(id)));
}

const revisionsOf = (tree: SourceTree, files: readonly Migration[]): string[] =>
  files.flatMap((file) => revisionIn(tree, fileOf(file))).map(({ id }) => id);

/** The files that repeat the id of one of `ran` in their folder. Alembic takes them as applied, or fails. */
export function repeatedRevisions(
  tree: SourceTree,
  all: readonly Migration[],
  ran: ReadonlySet<Migration>,
): Migration[] {
  const idsOf = (file: Migration): string[] => revisionsOf(tree, [file]).map((id) => `${id} ${file.folder}`);
  const taken = new Set([...ran].flatMap(idsOf));
  return all.filter((file) => !ran.has(file) && idsOf(file).some((id) => taken.has(id)));
}

/** The revisions of `files`, and those among `all` that descend from them. */
function revisionsFrom(tree: SourceTree, all: readonly Migration[], files: readonly Migration[]): string[] {
  const found = new Set(revisionsOf(tree, files));
  const revisions = found.size > 0 ? all.flatMap((file) => revisionIn(tree, fileOf(file))) : [];
  for (const earlier of found) for (const { id, parents } of revisions) if (parents?.includes(earlier)) found.add(id);
  return [...found];
}

/** A file whose `down_revision` or `depends_on` is nowhere in the commit. */
function findLostRevision(tree: SourceTree, all: readonly Migration[]): Migration | undefined {
  const own = all.filter(({ knownBy }) => knownBy === 'revision');
  if (own.length === 0) return undefined;
  const assignedIn = (path: string, names: readonly string[]): string[] =>
    names.flatMap((name) => assignedIds(contentOf(tree, path).replace(/#.*/g, ''), name) ?? []);
  // `depends_on` can name a branch by its label.
  const ids = new Set(
    [...tree.files.keys()].flatMap((path) =>
      revisionIn(tree, path).flatMap(({ id }) => [id, ...assignedIn(path, ['branch_labels'])]),
    ),
  );
  return own.find((file) => assignedIn(fileOf(file), ['down_revision', 'depends_on']).some((id) => !ids.has(id)));
}

/** Whether an Alembic file's id or predecessors are not literals. */
const hasComputedRevision = (tree: SourceTree, file: Migration): boolean =>
  file.name.endsWith('.py') &&
  downRevision.test(contentOf(tree, fileOf(file))) &&
  !revisionIn(tree, fileOf(file))[0]?.parents;

const revisionLinks = (tree: SourceTree, all: readonly Migration[]): Linked[] =>
  all.flatMap((file) => revisionIn(tree, fileOf(file)).map(({ id, parents = [] }) => ({ file, ids: [id], parents })));

/** Searches the whole commit, because another line's revisions may share the database. */
function withAncestors(tree: SourceTree, heads: Iterable<string>): Set<string> | undefined {
  const revisions = [...tree.files.keys()].flatMap((path) => revisionIn(tree, path));
  const byId = Map.groupBy(revisions, ({ id }) => id);
  const ran = new Set(heads);
  for (const id of ran) {
    const found = byId.get(id);
    if (!found?.every(({ parents }) => parents)) return undefined;
    for (const parent of found.flatMap(({ parents = [] }) => parents)) ran.add(parent);
  }
  return ran;
}

function revisionIn(tree: SourceTree, path: string): Revision[] {
  const text = path.endsWith('.py') ? contentOf(tree, path) : '';
  if (!downRevision.test(text)) return [];
  const code = text.replace(/#.*/g, '');
  const [id] = assignedIds(code, 'revision') ?? [];
  const [down, needed] = [assignedIds(code, 'down_revision'), assignedIds(code, 'depends_on')];
  return id === undefined ? [] : [{ id, parents: down && needed && [...down, ...needed] }];
}

const quoted = /"[^"\n]*"|'[^'\n]*'/g;

/** Undefined unless the variable is absent, or is set once to literals. */
function assignedIds(code: string, name: string): string[] | undefined {
  const assignment = new RegExp(String.raw`^${name}\b[^=]*= *(\([^)]*\)|\[[^\]]*\]|.*)`, 'gm');
  const [value = '', ...later] = [...code.matchAll(assignment)].map((match) => match[1]);
  if (later.length > 0 || !/^(?:None|[\s,()[\]])*$/.test(value.replace(quoted, ''))) return undefined;
  return (value.match(quoted) ?? []).map((literal) => literal.slice(1, -1));
}

/** Alembic accepts several heads with `heads` or a label. */
const wantsOneHead = /\bupgrade head(?![\w@])|\bdb upgrade *(?:$|[;&|])/m;
const flaskSettings = ['.flaskenv', 'app.py', 'wsgi.py', 'app/__init__.py', 'config.py'];

const hasLiteralId = (path: string, text: string): boolean =>
  path.endsWith('.py') && downRevision.test(text) && /^revision\b[^=\n]*= *["']/m.test(text);

function isRevisionFile(tree: SourceTree, path: string): boolean {
  const name = posix.basename(path);
  if (/^[_.~]/.test(name)) return !/^(?:\.#|__init__)/.test(name) && hasLiteralId(path, contentOf(tree, path));
  return /^[0-9a-f]{6,}_/.test(name) || downRevision.test(contentOf(tree, path));
}

function whyUnlinked({ tree, current, own, commands }: RebuildCase): string | undefined {
  const links = revisionLinks(tree, current);
  // A computed id may be the one that seems to be missing, or the one that merges two heads.
  if (current.some((file) => isDefinite(file) && hasComputedRevision(tree, file))) return whyCircular(links);
  const forked = wantsOneHead.test(commands) ? whyForked(links, own) : undefined;
  return whyOrphaned(findLostRevision(tree, own)) ?? whyCircular(links) ?? forked;
}

export const alembic: MigrationTool = {
  program: /\b(?:alembic|flask\b.* db)\b/,
  sqliteModule: 'sqlalchemy.dialects.sqlite',
  files: {
    marked: { knownBy: 'revision', test: hasLiteralId },
    runs: /\.py$/,
    usualPath: /versions\//i,
    definition: downRevision,
    place: (tree, path) => (path.endsWith('.py') && isRevisionFile(tree, path) ? unordered(path) : undefined),
    // The id is in the text, so the name does not matter.
    identityOf: ({ knownBy }) => (knownBy === 'revision' ? knownBy : undefined),
  },
  table: {
    shape: { tool: 'alembic', columns: ['version_num'], keys: 'version_num', usualName: 'alembic_version' },
    keysOf: (tree, file) => revisionsOf(tree, [file]),
    firstRead: 'all',
    ancestry: {
      skipped: skippedRevisions,
      applied: appliedRevisions,
      keysFrom: revisionsFrom,
      isComputed: hasComputedRevision,
      whyUnknown:
        'Alembic’s table leads to a revision that is computed, or that this commit lacks. Check that `alembic current` shows your head. If it cannot find a revision, restore or merge that one, and put new ones after it',
    },
    checkCopy({ query: { revisions }, own, candidates, hasRow }) {
      const hasOnlyUnknown = candidates.some(({ keys }) => keys.size > 0) && !revisions.some(hasRow);
      const isAhead = hasOnlyUnknown || own.some((table) => hasUnknownRow(table, revisions));
      const why =
        'its parent is at an Alembic revision that this commit lacks. Merge or rebase to get it, then apply again';
      return revisions.length > 0 && isAhead ? { why } : undefined;
    },
  },
  options: {
    // A baseline that names its version, such as `stamp 3f6f`, hides no later migration.
    recordsOnly: /\bstamp heads?\b/,
    resets: /\bdowngrade base(?![\w-])/,
    argument: / -x *["']?\w+=/,
  },
  transactions: { off: /\bautocommit_block\b/ },
  inputs: {
    settings: ['alembic.ini', 'alembic/env.py', 'migrations/env.py'],
    settingsFor: (tree, folder, command) => filesMatching(tree, folder, /\bflask\b/.test(command) ? flaskSettings : []),
    settingsAbove: 'env.py',
    pyprojectTable: 'tool.alembic',
    moduleSettings: ['FLASK_APP', '--app', 'from_object'],
    predecessors: downRevision,
  },
  checks: { whyUnrunnable: whyUnlinked, recordedOnly: repeatedRevisions },
  advice: {
    unrecorded: 'Alembic needs a target that leads through it, and an `env.py` that commits.',
  },
};
