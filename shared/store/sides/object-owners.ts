/** Whose each kind of object is, by its key. The compiler asks for each folder of the bucket, and a test for each subfolder. */
import { runOfToken } from '../../iac/jobs/tool-token.ts';
import type { objectLifetimes } from '../../ports/object-lifetimes.ts';
import { environmentOwner, type Owner, runOwner } from './owner.ts';

/** Gets the segments of the key that follow the folder. Undefined for a malformed key. */
type Rule = (path: readonly string[]) => Owner | undefined;

const ofScope: Rule = (path) => (path.length > 4 ? environmentOwner(path[0], path[2]) : undefined);
const ofRun: Rule = (path) => (path.length > 1 ? runOwner(path[0]) : undefined);
const ofMailbox: Rule = ([token = '']) => runOwner(runOfToken(token));
const production: Rule = () => ({ is: 'production' });
const eachReferrer: Rule = () => ({ is: 'each-referrer' });

function ofPlanFile([name = '', ...below]: readonly string[]): Owner | undefined {
  const [digest = '', extension] = name.split('.');
  if (below.length > 0) return undefined;
  if (extension === 'json') return { is: 'plan', digest };
  return extension === 'yaml' ? { is: 'each-referrer' } : undefined;
}

type Folder = keyof typeof objectLifetimes | 'receipts';

/** The longest folder that a key is in decides. */
const rules: Readonly<Record<Folder, Rule> & Record<`${Folder}/${string}`, Rule>> = {
  receipts: ofScope,
  'receipts/gate-events': (path) => (path.length === 3 ? environmentOwner(path[0], path[1]) : undefined),
  drift: ofScope,
  runs: ofRun,
  'runs/details': ofRun,
  sources: ofRun,
  teardown: ofRun,
  'unsaved-state': ofRun,
  words: ofRun,
  plans: ofPlanFile,
  'plans/declared': ([name]) => runOwner(name?.match(/^(\w+)\.json$/)?.[1]),
  'plans/facts': ([name]) => runOwner(name?.match(/^\w+-(\w+)\.json$/)?.[1]),
  'plans/effects': eachReferrer,
  'plans/values': eachReferrer,
  'plans/saved': () => ({ is: 'referrer' }),
  'plans/saved/json': ofRun,
  'plans/saved/outputs': ofRun,
  tools: () => undefined,
  'tools/apply': ofMailbox,
  'tools/plan': ofMailbox,
  // Jobs of any environment may have filled the caches, and only a running job reads its generated files.
  'tools/apply/cache': production,
  'tools/plan/cache': production,
  'tools/plan/generated': production,
};

/** The name of the key's entry in the table. Undefined for an unknown folder. */
export const folderOfObject = (key: string): keyof typeof rules | undefined =>
  [3, 2, 1]
    .map((depth) => key.split('/', depth).join('/'))
    .find((folder): folder is keyof typeof rules => folder !== key && Object.hasOwn(rules, folder));

/** Undefined for an unknown folder or a malformed key. */
export function ownerOfObject(key: string): Owner | undefined {
  const folder = folderOfObject(key);
  return folder && rules[folder]?.(key.slice(folder.length + 1).split('/'));
}
