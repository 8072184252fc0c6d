import { posix } from 'node:path';
import type { SourceTree } from '../../../../iac/checkout/tree.ts';
import { foreignText } from '../../../../text/quoted.ts';
import { stemOf } from '../../model/history-table.ts';
import { contentOf, type Migration, pathOf } from '../../model/migration.ts';
import { hasRun, isDefinite, type RecordedMigration } from '../../model/record.ts';
import { type Check, type MigrationTool, unordered } from '../../model/tool.ts';
import {
  appLabels,
  migrationsNamed,
  pathEnd,
  recordedSquashes,
  squashedFiles,
  whyGraphIsBroken,
  whySquashHides,
} from './graph.ts';
import { djangoInputs, findUndeclaredApp, importsDjango } from './inputs.ts';

const migrationClass = /^class Migration\(/m;

function isMigrationFile(tree: SourceTree, path: string): boolean {
  const name = posix.basename(path);
  if (!name.endsWith('.py') || /^[_.~]/.test(name)) return false;
  return /^\d/.test(name) || migrationClass.test(contentOf(tree, path));
}

/** Django knows a migration by its app too, which is the folder above `migrations`. */
function changesApp(now: Migration, ran: RecordedMigration): boolean {
  const appOf = ({ folder }: RecordedMigration): string | undefined => /([^/]+)\/migrations$/.exec(folder)?.[1];
  return now.name.endsWith('.py') && appOf(now) !== appOf(ran);
}

/** Django treats an app whose `migrations` is no regular package as one without migrations. */
const lacksPackage = (tree: SourceTree, file: Migration): boolean =>
  isDefinite(file) && !tree.files.has(posix.join(file.folder, '__init__.py')) && importsDjango(tree, file);

const missingPackage: Check = ({ tree, added }) => {
  const hidden = added.find((file) => lacksPackage(tree, file));
  return (
    hidden && {
      says: `may skip ${pathOf(hidden)}, because Django ignores a folder without \`__init__.py\``,
      hint: 'Commit an empty `__init__.py` in that folder.',
    }
  );
};

const undeclaredApp: Check = ({ tree, declared }) => {
  const folder = findUndeclaredApp(tree, declared);
  if (folder === undefined) return undefined;
  return {
    says: `may miss changes in ${foreignText(folder)}, which belongs to an installed Django app`,
    hint: 'Add that folder to `migrations`, unless another line migrates it.',
  };
};

const unusedSquash: Check = ({ tree, current, known, isNewCopy }) => {
  const applied = new Set(current.filter((file) => hasRun(known.get(file))));
  const [squash] = isNewCopy ? [] : recordedSquashes(tree, current, applied);
  return (
    squash && {
      says: `does not run ${pathOf(squash)} on a database that has the migrations that it replaces`,
      hint: 'If it differs from them, put the difference in a new migration.',
    }
  );
};

export const django: MigrationTool = {
  program: /\bmanage\.py\b/,
  sqliteModule: 'django.db.backends.sqlite3.base',
  files: {
    runs: /\.py$/,
    ignored: /^max_migration\.txt$/,
    definition: migrationClass,
    place: (tree, path) => (isMigrationFile(tree, path) ? unordered(path) : undefined),
    isMoved: changesApp,
  },
  order: { precedes: (tree, path) => migrationsNamed(tree, path, 'run_before').map(pathEnd) },
  table: {
    shape: {
      tool: 'django',
      columns: ['id', 'app', 'name', 'applied'],
      keys: "app || '/' || name",
      time: 'applied',
      commitsEachFile: true,
    },
    keysOf: (tree, file) =>
      file.name.endsWith('.py') ? appLabels(tree, file.folder).map((app) => `${app}/${stemOf(file)}`) : [],
    expected: (tree, files) => files.filter((file) => file.folder.endsWith('/migrations') && importsDjango(tree, file)),
    // The table also lists the built-in apps, and those that a router leaves out of a schema.
    hasExtraKeys: true,
    listsEveryFolder: true,
  },
  options: { recordsOnly: /--fake(?![\w-])/ },
  transactions: {
    off: /\batomic *= *False/,
    tablePrefix: ({ folder }) => `${posix.basename(posix.dirname(folder))}_`,
  },
  packageFiles: [
    ...['requirements*.txt', 'requirements/*.txt', 'pyproject.toml', 'pylock*.toml'],
    ...['uv.lock', 'poetry.lock', 'pdm.lock', 'Pipfile.lock'],
  ],
  inputs: { ...djangoInputs, generatedImports: migrationClass },
  checks: {
    lint: [undeclaredApp, unusedSquash],
    skippedAnywhere: missingPackage,
    superseded: squashedFiles,
    recordedOnly: recordedSquashes,
    whyUnrunnable(rebuild) {
      const hidden = rebuild.own.find((file) => lacksPackage(rebuild.tree, file));
      if (hidden) return `Django ignores ${pathOf(hidden)} without an \`__init__.py\` in its folder`;
      return whySquashHides(rebuild) ?? whyGraphIsBroken(rebuild);
    },
  },
  advice: {
    describeEdit: (now, ran) => (changesApp(now, ran) ? `${pathOf(ran)} was replaced by ${pathOf(now)}` : undefined),
    reorder: ({ precedes = [] }) =>
      precedes.length > 0 ? 'Remove its `run_before`, and make it depend on the last migration.' : undefined,
    unrecorded: 'Django needs an installed app with `migrations/__init__.py`.',
  },
};
