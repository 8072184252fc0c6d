/** Alembic, also through Flask-Migrate. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../../iac/checkout/tree.ts';
import { hasUnknownRow } from '../../model/history-table.ts';
import { whyCircular, whyForked, whyOrphaned } from '../../model/links.ts';
import { contentOf } from '../../model/migration.ts';
import { unordered } from '../../model/placement.ts';
import { isDefinite } from '../../model/record.ts';
import { filesMatching } from '../../model/source-text.ts';
import type { MigrationTool, RebuildCase } from '../../model/tool.ts';
import {
  appliedRevisions,
  downRevision,
  findLostRevision,
  hasComputedRevision,
  repeatedRevisions,
  revisionLinks,
  revisionsFrom,
  revisionsOf,
  skippedRevisions,
} from './revisions.ts';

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
    unrecorded: {
      extension: '.py',
      hint: 'Alembic needs a target that leads through it, and an `env.py` that commits.',
    },
  },
};
