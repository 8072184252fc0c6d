/** The tree behind `uses: <owner>/lockkeeper@action-v<version>`. GitHub runs an action's files as they are, so it holds all that a step loads. */
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import manifest from '../../package.json' with { type: 'json' };

const root = join(import.meta.dirname, '..', '..');

/**
 * Copies the Action into `folder` from the build in `dist`.
 *
 * It leaves out `classic-level`, which only reads an old local state folder, and a step has no local state. The launcher and the manifest
 * let npm install the same ref without a build, as a GitLab job does with it.
 */
export function assembleAction(dist: string, folder: string): void {
  copyMatching(dist, ['cli/*.mjs', 'cli/ui', 'sbom.cdx.json', 'THIRD-PARTY-NOTICES.txt'], join(folder, 'dist'));
  copyMatching(root, ['LICENSE', 'functions/cli/{lockkeeper,node-version}.mjs'], folder);
  // For a plugin whose project has no zod. It always gets the ES modules.
  copyMatching(root, ['node_modules/zod/{LICENSE,**/package.json,**/*.js}'], folder);

  const action = parseDocument(readFileSync(join(root, 'action.yml'), 'utf8'));
  action.setIn(['runs', 'main'], 'dist/cli/action.mjs');
  writeFileSync(join(folder, 'action.yml'), action.toString({ lineWidth: 0 }));

  // Without `scripts`, which would make npm install the build tools.
  const { name, version, description, license, type, bin, engines, dependencies, optionalDependencies } = manifest;
  const installable = { name, version, description, license, type, bin, engines, dependencies, optionalDependencies };
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(installable, null, 2)}\n`);
}

/** @throws Error if a pattern matches nothing. */
function copyMatching(from: string, patterns: readonly string[], to: string): void {
  for (const pattern of patterns) {
    const paths = globSync(pattern, { cwd: from });
    if (paths.length === 0) throw new Error(`${from} has no ${pattern}.`);
    for (const path of paths) cpSync(join(from, path), join(to, path), { recursive: true });
  }
}
